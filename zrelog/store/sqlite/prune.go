package sqlite

import (
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// vacuumPages is how many free pages a step returns to the file system.
const vacuumPages = 1000

// Prune implements store.Store.
//
// For Retention.Bytes, it removes records in proportion to the excess size, so after one call the file may still be
// too large, or somewhat smaller than necessary.
//
// It upgrades a log of version 3 first. While the upgrade that Open has started is shrinking the log, it removes nothing
// by size, and waits before it removes records by age.
func (s *Store) Prune(ctx context.Context, r store.Retention) (removed int64, err error) {
	for s.isUpgrading.Load() {
		if r.Keep == 0 && r.Before.IsZero() {
			return 0, nil
		}
		if err := clock.Sleep(ctx, upgradePause); err != nil {
			return 0, err
		}
	}
	if err := s.finishUpgrade(ctx); err != nil {
		return 0, err
	}
	var before time.Time
	err = s.view(ctx, func(v view) (err error) {
		before, err = tables.Before(ctx, v, r)
		return err
	})
	if err == nil && !before.IsZero() {
		old := everything()
		old.until = nanos(before.Add(-time.Nanosecond))
		removed, err = s.remove(ctx, removal{criteria: old})
	}
	if err == nil && r.Bytes > 0 {
		var more int64
		more, err = s.removeExcess(ctx, r.Bytes)
		removed += more
	}
	if err == nil && removed > 0 {
		if err = s.pruneUnused(ctx); err == nil {
			err = s.returnSpace(ctx)
		}
	}
	return removed, err
}

// removeExcess removes records until the database has at most that size.
func (s *Store) removeExcess(ctx context.Context, most int64) (removed int64, err error) {
	var size, open int64
	var held []store.Arrivals
	measure := func(v view) (err error) {
		held = nil
		if size, err = sizeOf(ctx, v); err != nil || size <= most {
			return err
		}
		err = v.QueryRowContext(ctx, "SELECT coalesce(sum(size), 0) FROM blocks INDEXED BY blocks_open WHERE is_open").Scan(&open)
		if err == nil {
			held, err = tables.Arrivals(ctx, v)
		}
		return err
	}
	err = s.view(ctx, measure)
	if isMostlyOpen := open > most/10; err == nil && isMostlyOpen { // Compressing them is better than removing others.
		if err = s.sealAll(ctx); err == nil {
			err = s.view(ctx, measure)
		}
	}
	var records int64
	for _, a := range held {
		records += a.Records
	}
	if err != nil || records == 0 {
		return 0, err
	}
	// Removing a few records costs as many writes as removing their whole block, so it leaves some room.
	target := most - min(most/100, block.Size/4)
	return s.remove(ctx, removal{criteria: everything(), quotas: tables.Excess(held, records, size, target)})
}

// sealAll seals all open blocks.
func (s *Store) sealAll(ctx context.Context) error {
	for kind := range block.Kind(block.Kinds) {
		if err := s.writeStep(ctx, 1, func(ctx context.Context, w *writer, _ int64) error {
			ids, err := w.nextIDs(ctx)
			if err != nil {
				return err
			}
			return w.sealOpen(ctx, ids, kind, nil)
		}); err != nil {
			return err
		}
	}
	return s.returnSpace(ctx)
}

// returnSpace is like shrink, but also restores the reserve after a full disk.
func (s *Store) returnSpace(ctx context.Context) error {
	err := s.shrink(ctx)
	if s.wasFull.Swap(false) {
		s.makeRoom(ctx, true) // The file shrinks only at a checkpoint.
	}
	return err
}

// shrink returns free pages to the file system.
func (s *Store) shrink(ctx context.Context) (err error) {
	for free := 1; free > 0 && err == nil; {
		err = s.writeStep(ctx, vacuumPages, func(ctx context.Context, w *writer, most int64) error {
			var before int
			if err := w.conn.QueryRowContext(ctx, "PRAGMA freelist_count").Scan(&before); err != nil {
				return err
			}
			vacuum := fmt.Sprintf("PRAGMA incremental_vacuum(%d)", most)
			if err := (reader{w.conn}).Each(ctx, vacuum, nil, func(tables.Row) error { return nil }); err != nil {
				return err
			}
			err := w.conn.QueryRowContext(ctx, "PRAGMA freelist_count").Scan(&free)
			if free == before { // A log that sqlite3 has recovered may not have auto_vacuum.
				free = 0
			}
			return err
		})
	}
	return err
}
