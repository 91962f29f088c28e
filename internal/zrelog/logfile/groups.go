package logfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

const (
	// replayTimeout is how long a program waits for a reader that is replaying the spool.
	replayTimeout = 2 * time.Second
	// replayRetry is how often it tries meanwhile.
	replayRetry = 20 * time.Millisecond
	// maxSpoolAge is the age above which a spool is not that of a healthy collector.
	maxSpoolAge = 2 * time.Second
)

var errNotNext = errors.New("the record does not follow the last one of its run")

// groupingSink lets a collector commit lines in groups, and spools them meanwhile.
type groupingSink struct {
	collector.Resumer
	spool *Spool
	last  lastRecords // includes the spooled records
}

// Group returns a sink for the collector that commits lines to sink in groups. If s is nil, that is sink itself.
func (s *Spool) Group(sink collector.Resumer) collector.Resumer {
	if s == nil {
		return sink
	}
	return &groupingSink{sink, s, lastRecords{}}
}

// SpoolDelayed is called by the collector, never concurrently with Append. It refuses the records that a replay
// could not tell from duplicates: a gap, and the first of a run in a rotated log.
func (g *groupingSink) SpoolDelayed(records []zrelog.Record) error {
	for i := range records {
		if ahead, err := g.last.advance(context.Background(), g.Resumer, &records[i]); err != nil || ahead != 1 {
			return cmp.Or(err, errNotNext)
		}
	}
	return g.spool.add(records)
}

func (g *groupingSink) Append(ctx context.Context, records []zrelog.Record) error {
	clear(g.last)
	err := g.Resumer.Append(ctx, records)
	if err == nil && g.spool.size > 0 {
		g.spool.clear()
	}
	return err
}

// PrepareSpool replays the spool of the SQLite log db into sink, and returns it for Group. It returns nil if
// each line must be committed immediately, as with PostgreSQL, where db is empty, or if isSynced: a spool does not
// survive a power failure.
func PrepareSpool(ctx context.Context, sink collector.Resumer, db string, isSynced bool, log *slog.Logger) *Spool {
	if db == "" {
		return nil
	}
	s, err := claimSpool(ctx, db, sink)
	if err != nil {
		if ctx.Err() == nil {
			log.Warn("cannot use the log's spool, so lines are not committed in groups", "err", err)
		}
		return nil
	}
	if isSynced || !isExclusive(s) {
		s.Release()
		return nil
	}
	return s
}

// claimSpool opens the spool of the log db for its collector, and replays it into sink.
func claimSpool(ctx context.Context, db string, sink collector.Resumer) (*Spool, error) {
	db, err := disk.PrepareStore(db)
	if err != nil {
		return nil, err
	}
	s, err := awaitSpool(ctx, db)
	if err != nil {
		return nil, err
	}
	if err := s.replay(ctx, sink); err != nil {
		return nil, errors.Join(err, s.file.Close())
	}
	log, _ := os.Stat(db)
	_ = disk.CopyOwnerAndMode(s.file.File, log) // Otherwise it stays private.
	return s, nil
}

// awaitSpool opens the spool of the log db once no reader is replaying it.
func awaitSpool(ctx context.Context, db string) (*Spool, error) {
	ctx, cancel := context.WithTimeout(ctx, replayTimeout)
	defer cancel()
	for {
		s, err := openSpool(db + formats.SpoolSuffix)
		if !errors.Is(err, disk.ErrInUse) || clock.Sleep(ctx, replayRetry) != nil {
			return s, err
		}
	}
}

// isExclusive reports whether the file system has locks. Otherwise a reader would replay a running collector's spool.
func isExclusive(s *Spool) bool {
	second, err := disk.OpenLocked(disk.OS, s.file.Name(), os.O_RDWR, 0)
	_ = second.Close() // it may be nil, and was not written
	return errors.Is(err, disk.ErrInUse)
}

// recoverSpool completes the log db if its collector was killed while it delayed lines.
func recoverSpool(ctx context.Context, db string) error {
	path, err := disk.PrepareStore(db)
	if err != nil {
		return err
	}
	info, _ := os.Lstat(path + formats.SpoolSuffix)
	if info == nil || info.Size() == 0 {
		return nil
	}
	s, err := openSpool(path + formats.SpoolSuffix)
	switch {
	case errors.Is(err, disk.ErrInUse):
		if isCollecting := disk.IsLocked(path); isCollecting {
			return nil
		}
		s, err = awaitSpool(ctx, path)
	case err != nil && time.Since(info.ModTime()) < maxSpoolAge:
		return nil // A reader who may not open the spool cannot test its lock either.
	}
	if err != nil {
		return err
	}
	defer func() { _ = s.file.Close() }() // It is not flushed anyway.
	log, err := sqlite.Open(ctx, db, sqlite.Options{Existing: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return fmt.Errorf("cannot store the lines in %s: %w", s.file.Name(), err)
	}
	return errors.Join(s.replay(ctx, log), log.Close())
}
