package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// moved reports whether the path no longer names the open file, because a user has moved
// the log to start a new one, or has mounted another disk, or because it was repaired.
func (w *writer) moved() bool { return w.db == nil || disk.StoreMoved(w.path, w.file) }

// reopenMoved checkpoints the file that was moved, and continues in the file at the original path,
// creating it if necessary. The caller must hold mu.
func (s *Store) reopenMoved(ctx context.Context) error {
	s.reading.Lock()
	defer s.reading.Unlock()
	// The latest commits are in the WAL file, which SQLite finds by path. They must be checkpointed
	// before another database takes that path.
	if s.w.db != nil {
		s.inherited, _ = s.w.positions(ctx) // The file may have been moved away because it is damaged.
		s.freeReserve()
		var busy, pages, done int
		err := s.read.Close()
		if err == nil {
			err = s.w.conn.QueryRowContext(ctx, "PRAGMA wal_checkpoint(TRUNCATE)").Scan(&busy, &pages, &done)
		}
		if err == nil && busy != 0 {
			err = errBusyReader
		}
		if err = errors.Join(err, s.openReaders(readSource(s.path))); err != nil {
			return err
		}
		if err := s.w.close(); err != nil {
			return err
		}
	}
	o := s.opt
	o.Existing = false
	w, err := newWriter(ctx, s.path, o)
	if err != nil {
		return err
	}
	s.w = w
	if err := writeTx(ctx, w.conn, func() error { return errors.Join(w.updateLayout(ctx), w.addPositions(ctx, s.inherited)) }); err != nil {
		s.opt.Logger.Warn("the new log does not continue the moved one, so a restart may repeat records", "err", s.wrapError(err))
	}
	s.inherited = nil
	return nil
}

// finishMove lets Close handle a move that no write has detected, which would leave the moved file without its latest
// commits. The caller must hold mu.
func (s *Store) finishMove() {
	if s.w == nil || s.opt.Existing || !s.w.moved() {
		return
	}
	err := s.reopenMoved(context.Background())
	if isDirRemoved := errors.Is(err, fs.ErrNotExist); err != nil && !isDirRemoved {
		s.opt.Logger.Warn("the log was moved, and a new one cannot be started", "file", s.path, "err", err)
	}
}

var errBusyReader = fmt.Errorf("%w: it is reading the moved file", store.ErrBusy)

// setAside preserves the WAL file of a database that was moved away from path and whose writer was
// then killed. SQLite would delete it when creating a new database there. The database's new
// location is unknown, so a warning tells the user how to reunite the two.
func setAside(path string, log *slog.Logger) error {
	info, err := os.Stat(path)
	isEmpty := err == nil && info.Mode().IsRegular() && info.Size() == 0
	gone := errors.Is(err, fs.ErrNotExist) || isEmpty
	if !gone || !pending(path) {
		return nil
	}
	path = resolved(path)
	aside := path + time.Now().UTC().Format("-20060102T150405.000-wal")
	if err := disk.OS.Rename(path+"-wal", aside); err != nil {
		return err
	}
	log.Warn("the log was moved and its collector was killed: to add the last records to the moved file, run mv "+aside+" MOVED-wal", "moved", path)
	return disk.FlushName(aside)
}

// newWriterAfterCrash is like newWriter, but rebuilds a log that is too damaged to be opened. If that fails, and parts
// of it are zeroed, it sets it aside and starts a new one. A file of another program is left alone.
func newWriterAfterCrash(ctx context.Context, path string, o Options) (*writer, error) {
	w, err := newWriter(ctx, path, o)
	if sqlitefile.NeedsRollbackJournal(path, err) && sqlitefile.UseRollbackJournal(path) == nil {
		w, err = newWriter(ctx, path, o)
	}
	if isDamage(err) && !o.Existing {
		repairErr := rebuild(ctx, path, o.Logger, func() {}, func() {})
		if repairErr == nil {
			return newWriter(ctx, path, o)
		}
		if errors.Is(repairErr, context.Canceled) { // The next start rebuilds the log.
			return nil, repairErr
		}
		warnOfRepair(o.Logger, path, repairErr)
	}
	hasZeroHead := sqlitefile.Code(err) == sqlitefile.NotDatabase && disk.StartsWithZeros(path)
	hasZeroTail := sqlitefile.Code(err) == sqlitefile.Corrupt && disk.EndsWithZeros(path)
	isZeroed := hasZeroHead || hasZeroTail
	if !isZeroed || o.Existing {
		return w, err
	}
	aside, err := disk.SetAside(disk.OS, path)
	if err != nil {
		return nil, fmt.Errorf("%w, and cannot be moved aside: %w", store.ErrCorrupt, err)
	}
	o.Logger.Warn("the log is damaged, probably by a power failure: it was set aside, and a new one was started", "file", path, "copy", aside)
	return newWriter(ctx, path, o)
}
