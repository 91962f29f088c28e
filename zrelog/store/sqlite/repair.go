package sqlite

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// repairInterval is the least time between two attempts to repair a log.
const repairInterval = 10 * time.Minute

// isDamage reports whether SQLite has rejected a page.
func isDamage(err error) bool {
	return sqlitefile.Code(err) == sqlitefile.Corrupt || sqlitefile.Code(err) == sqlitefile.NotDatabase
}

// repairing runs work. If that meets damage, it tries to repair the log, and runs it again.
func (s *Store) repairing(ctx context.Context, work func(isFirst bool) error) error {
	if err := work(true); !isDamage(err) {
		return err
	}
	warnOfRepair(s.opt.Logger, s.path, s.repair(ctx))
	return work(false)
}

func warnOfRepair(log *slog.Logger, path string, err error) {
	if err != nil && !errors.Is(err, store.ErrForeign) && !errors.Is(err, context.Canceled) {
		log.Warn("the log is damaged, and its records cannot be salvaged", "file", path, "err", err)
	}
}

// repair replaces the log with a salvaged one. A reader only makes a temporary copy, and a store that was opened with
// Options.Existing leaves the repair to the collector.
func (s *Store) repair(ctx context.Context) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed.Load() || time.Since(s.repaired) < repairInterval || s.w != nil && (s.opt.Existing || s.w.moved()) {
		return nil
	}
	if s.opt.ReadOnly {
		err = s.readCopy(ctx)
	} else {
		err = rebuild(ctx, s.path, s.opt.Logger, func() {
			s.reading.Lock()
			_ = s.read.Close() // The file is given up.
			_ = s.w.close()    // The next write opens the new one.
		}, func() {
			_ = s.openReaders(readSource(s.path)) // It does not access the file.
			s.reading.Unlock()
		})
	}
	if !errors.Is(err, context.Canceled) {
		s.repaired = time.Now()
	}
	return err
}

// readCopy makes all queries read a salvaged copy of the log. The caller must hold mu.
func (s *Store) readCopy(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "zyre-log-")
	if err != nil {
		return err
	}
	path := filepath.Join(dir, "log")
	if err := salvage(ctx, s.path, s.readFlags, path); err != nil {
		return errors.Join(err, os.RemoveAll(dir))
	}
	s.opt.Logger.Warn("the log is damaged, so its intact records are read from a temporary copy", "file", s.path)
	s.reading.Lock()
	defer s.reading.Unlock()
	s.copyDir = dir
	return errors.Join(s.read.Close(), s.openReaders(readSource(path)))
}

// rebuild replaces the damaged log at path with a salvaged one, and sets it aside. It calls before and after around the
// exchange.
func rebuild(ctx context.Context, path string, log *slog.Logger, before, after func()) error {
	path, err := disk.PrepareStore(path)
	if err != nil {
		return err
	}
	old, err := os.Stat(path)
	if err != nil {
		return err
	}
	dir := path + formats.RescueSuffix
	fresh := filepath.Join(dir, "new")
	defer func() { _ = os.RemoveAll(dir) }() // If it remains, the next attempt removes it.
	if err := cmp.Or(os.RemoveAll(dir), disk.Mkdir(disk.OS, dir, 0o700), createWithAccess(fresh, disk.AccessOf(old))); err != nil {
		return err
	}
	if err := salvage(ctx, path, "", fresh); err != nil {
		return err
	}
	before()
	defer after()
	aside, err := disk.SetAside(disk.OS, path)
	if err != nil {
		return err
	}
	log.Warn("the log was damaged, and has been rebuilt from its intact records: you can delete the copy", "file", path, "copy", aside)
	return cmp.Or(os.Rename(fresh, path), disk.FlushName(path))
}
