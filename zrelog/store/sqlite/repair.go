package sqlite

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// The pause before the next repair is ten times as long as the last one took, within these limits.
const minRepairPause, maxRepairPause = 10 * time.Second, 10 * time.Minute

// completeName is that of a rebuilt log in its directory, once nothing writes to the old one any more.
const completeName = "complete"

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

// checkPath returns SQLite's error if an inner page hides a block. Damage to the block's own pages needs no repair,
// because that would not save it.
func (v view) checkPath(ctx context.Context, id int64) error {
	pages := sqlitefile.Pages(func(number uint32) []byte {
		page, _ := v.page(ctx, number) // Without it, the path is too short.
		return page
	})
	var root uint32
	err := v.QueryRowContext(ctx, "SELECT rootpage FROM sqlite_schema WHERE name = 'blocks'").Scan(&root)
	toLeaves := max(pages.Depth(root, 0), pages.Depth(root, math.MaxInt64), 1) // All leaves have the same depth.
	if err == nil && pages.Depth(root, id) < toLeaves {
		_, err = tables.List(ctx, v, "SELECT kind FROM blocks WHERE id = ?", id)
	}
	return err
}

func warnOfRepair(log *slog.Logger, path string, err error) {
	if err != nil && !errors.Is(err, store.ErrForeign) && !errors.Is(err, context.Canceled) {
		log.Warn("the log is damaged, and its intact records cannot be copied", "file", path, "err", err)
	}
}

// repair replaces the log with a salvaged one. A reader only makes a temporary copy, and a store that was opened with
// Options.Existing leaves the repair to the collector.
func (s *Store) repair(ctx context.Context) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed.Load() || time.Now().Before(s.nextRepair) || s.w != nil && (s.opt.Existing || s.w.moved()) {
		return nil
	}
	start := time.Now()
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
		s.nextRepair = time.Now().Add(min(max(10*time.Since(start), minRepairPause), maxRepairPause))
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
	if err := salvage(ctx, s.path, s.readFlags, path, s.opt.Logger); err != nil {
		return errors.Join(err, disk.OS.RemoveAll(dir))
	}
	s.reading.Lock()
	defer s.reading.Unlock()
	s.copyDir = dir
	return errors.Join(s.read.Close(), s.openReaders(readSource(path)))
}

// rebuild replaces the damaged log at path with a salvaged one, and sets it aside. It calls before and after around the
// exchange.
func rebuild(ctx context.Context, path string, log *slog.Logger, before, after func()) error {
	old, err := os.Stat(path)
	if err != nil {
		return err
	}
	dir := resolved(path) + formats.RescueSuffix
	draft := filepath.Join(dir, "new")
	err = disk.OS.RemoveAll(dir)
	if err == nil {
		err = disk.Mkdir(disk.OS, dir, 0o700)
	}
	if err == nil {
		err = createWithAccess(draft, disk.AccessOf(old))
	}
	if err == nil {
		err = salvage(ctx, path, "", draft, log)
	}
	if err == nil {
		before()
		defer after()
		err = cmp.Or(disk.OS.Rename(draft, filepath.Join(dir, completeName)), disk.FlushName(draft))
	}
	finishErr := finishRebuild(path, log) // It also deletes the draft of a failed rebuild.
	return cmp.Or(err, finishErr)
}

// finishRebuild sets the log at path aside if it has a complete replacement, even after a crash, and deletes any draft.
func finishRebuild(path string, log *slog.Logger) error {
	path = resolved(path)
	dir := path + formats.RescueSuffix
	complete := filepath.Join(dir, completeName)
	if _, err := disk.OS.Lstat(complete); err == nil {
		aside, err := disk.SetAside(disk.OS, path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // The old log stays in use, which outdates the new one.
			return errors.Join(err, disk.OS.RemoveAll(dir))
		}
		if err := cmp.Or(disk.OS.Rename(complete, path), disk.FlushName(path)); err != nil {
			return err
		}
		log.Warn("the log was damaged, and has been rebuilt from its intact records: you can delete the copy",
			"file", path, "copy", cmp.Or(aside, path+disk.AsideSuffix))
	}
	_ = disk.OS.RemoveAll(dir) // If it remains, the next attempt removes it.
	return nil
}
