package logfile

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// Windows cannot rename an open file, so "log rotate" creates a request file next to the log. The
// collector keeps the log closed while that file exists, and then reopens it.
const (
	// rotateTimeout is how long Rotate waits for other programs to close the log.
	rotateTimeout = 20 * time.Second
	// rotateRetry is how often the files are checked during a rotation.
	rotateRetry = 100 * time.Millisecond
)

var errLogOpen = errors.New("another program has the log open")

// Rotate renames the log db to a new name as soon as no program has it open. A running collector is
// asked to close it. Rotate then starts the next log. It gives up after rotateTimeout, or when ctx is done.
func Rotate(ctx context.Context, db, to string, log *slog.Logger) (err error) {
	ctx, cancel := context.WithTimeout(ctx, rotateTimeout)
	defer cancel()
	target, err := disk.PrepareStore(db)
	if err != nil {
		return err
	}
	if _, err := os.Stat(db); errors.Is(disk.Explain(db, err), fs.ErrNotExist) {
		return fmt.Errorf("%s: %w", db, store.ErrMissing)
	}
	db = target // Keep a symlink in place, so that it points to the new log.
	if err := checkNewName(db, to); err != nil {
		return err
	}
	requestFlush(ctx, db)
	_ = recoverSpool(ctx, db) // Otherwise its lines go to the next log.
	request := db + formats.RotateSuffix
	if err := disk.OS.WriteFile(request, nil, 0o600); err != nil {
		return disk.Explain(request, err)
	}
	defer func() {
		if failed := disk.OS.Remove(request); !errors.Is(failed, fs.ErrNotExist) {
			err = errors.Join(err, failed)
		}
	}()
	for {
		err := moveClosedLog(context.WithoutCancel(ctx), db, to)
		if err == nil {
			if err := sqlite.StartSuccessor(context.WithoutCancel(ctx), db, to); err != nil {
				log.Warn("the new log does not continue the old one, so a restarted collector may repeat records", "err", err)
			}
			return nil
		}
		inUse := errors.Is(err, errLogOpen) || errors.Is(err, store.ErrBusy) || isSharingViolation(err)
		if !inUse {
			return err
		}
		if clock.Sleep(ctx, rotateRetry) != nil {
			return fmt.Errorf("%s was not moved: %w: close the programs that are reading it, and try again", db, errLogOpen)
		}
	}
}

// checkNewName returns an error if moving the log to this name would overwrite data, or get it
// overwritten.
func checkNewName(db, to string) error {
	if _, err := os.Lstat(to); err == nil {
		return fmt.Errorf("%s exists: choose a new name for the log", to)
	}
	if wal, err := os.Stat(to + "-wal"); err == nil && wal.Size() > 0 {
		return fmt.Errorf("%s-wal contains records of another log: choose another name", to)
	}
	whole, err := disk.PrepareStore(to)
	if err != nil {
		return err
	}
	for _, suffix := range []string{formats.RotateSuffix, formats.SpoolSuffix, formats.TokenSuffix, "-wal", "-shm", "-journal", ".lock"} {
		if strings.EqualFold(whole, db+suffix) {
			return fmt.Errorf("%s is reserved for one of the log's temporary files: choose another name", to)
		}
	}
	return nil
}

// moveClosedLog renames a log, unless another program has it open.
func moveClosedLog(ctx context.Context, db, to string) error {
	// The last program to close a log checkpoints the -wal file and removes it. This also recovers
	// the log of a collector that was killed.
	s, err := sqlite.Open(ctx, db, sqlite.Options{Existing: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	if err := s.Close(); err != nil {
		return err
	}
	if _, err := os.Stat(db + "-wal"); err == nil {
		return errLogOpen
	}
	if err := checkNewName(db, to); err != nil { // a file may have appeared during the wait
		return err
	}
	if err := disk.OS.Rename(db, to); err != nil {
		return disk.Explain(to, err)
	}
	return errors.Join(disk.FlushDir(filepath.Dir(to)), disk.FlushDir(filepath.Dir(db)))
}
