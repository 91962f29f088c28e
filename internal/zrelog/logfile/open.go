// Package logfile lets a collector and other programs share a SQLite log: it batches STATUS records, spools the lines
// whose commit is delayed, and rotates the file.
package logfile

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// Create opens or creates the SQLite log of a collector. The store cooperates with Rotate, and
// batches STATUS records unless opt.Sync is set.
func Create(ctx context.Context, path string, opt sqlite.Options) (store.Store, error) {
	s, err := openRotating(ctx, path, opt)
	if err != nil || opt.Sync {
		return s, err
	}
	return holdStatus(s, path, opt.Logger), nil
}

// lockLog reserves the SQLite log at path for one collector, because two would store every record twice.
// The lock is on a file next to the log, which readers ignore, and the system releases it when the process
// exits. The result is nil if the log cannot be locked.
func lockLog(path string, log *slog.Logger) (*disk.Locked, error) {
	target, err := disk.PrepareStore(path)
	if err != nil {
		return nil, err
	}
	lock, err := disk.LockBeside(target)
	switch {
	case errors.Is(err, disk.ErrInUse):
		return nil, fmt.Errorf("another collector is using %s: stop it, or give this one its own --db", path)
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil // Opening the log reports the missing directory.
	case err != nil:
		// The log may still be writable, for example if another user owns the lock file.
		log.Warn("cannot lock the log, so a second collector would not be refused", "err", err)
		return nil, nil
	}
	return lock, nil
}

// Open opens an existing SQLite log. If a collector is running, it first asks it to flush its
// batched records. If one was killed, it stores the lines from its spool.
func Open(ctx context.Context, path string, opt sqlite.Options) (store.Store, error) {
	requestFlush(ctx, path)
	spoolErr := recoverSpool(ctx, path)
	opt.Existing = true
	s, err := sqlite.Open(ctx, path, opt)
	if opt.ReadOnly && errors.Is(err, store.ErrReadOnly) {
		// The file has an older format, or a crash has left it in a state that only a writer can
		// repair.
		s, err = sqlite.Open(ctx, path, sqlite.Options{Existing: true, Logger: opt.Logger})
	}
	if err != nil {
		return nil, err
	}
	if spoolErr != nil && opt.Logger != nil {
		opt.Logger.Warn("the collector's last lines may be missing", "err", spoolErr)
	}
	return s, nil
}
