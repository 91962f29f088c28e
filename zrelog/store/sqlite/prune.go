package sqlite

import (
	"context"
	"database/sql"
	"fmt"
	"math"
	"strconv"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

const (
	// mergePages is how many pages of the full-text index a step may merge.
	mergePages = 200
	// vacuumPages is how many free pages a step returns to the file system.
	vacuumPages = 1000
)

// Prune implements store.Store.
//
// For Retention.Bytes, it removes records in proportion to the excess size. The full-text index
// shrinks with a delay, so after one call the file may still be too large, or somewhat smaller than
// necessary.
func (s *Store) Prune(ctx context.Context, r store.Retention) (removed int64, err error) {
	s.reading.RLock()
	before, err := tables.Before(ctx, reader{s.read}, r)
	s.reading.RUnlock()
	if err != nil {
		return 0, s.wrapError(err)
	}
	if !before.IsZero() {
		removed, err = tables.Remove(s.step(ctx, selection{before: keyOf(before)}), math.MaxInt64)
	}
	if err == nil && r.Bytes > 0 {
		var more int64
		more, err = s.removeExcess(ctx, r.Bytes)
		removed += more
	}
	if err == nil && removed > 0 {
		if err = s.pruneUnused(ctx); err == nil {
			err = s.shrink(ctx)
		}
		if s.wasFull.Swap(false) {
			s.makeRoom(ctx, true) // The file shrinks only at a checkpoint.
		}
	}
	return removed, err
}

// removeExcess removes records until the database has at most that size.
func (s *Store) removeExcess(ctx context.Context, most int64) (removed int64, err error) {
	var have, n int64
	var held []store.Arrivals
	s.reading.RLock()
	err = s.readTx(ctx, func(tx *sql.Tx) error {
		if have, err = sizeOf(ctx, tx); err != nil || have <= most {
			return err
		}
		held, err = tables.Arrivals(ctx, reader{tx})
		return err
	})
	s.reading.RUnlock()
	for _, a := range held {
		n += a.Records
	}
	if err != nil || n == 0 {
		return 0, s.wrapError(err)
	}
	return tables.RemoveExcess(held, n, have, most, func(node int64) tables.Step { return s.step(ctx, selection{node: node}) })
}

// selection selects records to remove: those before a key, or those of a node.
type selection struct{ before, node int64 }

// removedColumns selects the columns that are needed to update the counts.
const removedColumns = "SELECT r.key, r.node, r.level, r.event, r.received, r.filed, r.attrs FROM "

func (s *selection) query(most int64) (text string, args []any) {
	if s.node > 0 {
		return removedColumns + "words CROSS JOIN records r ON r.key = words.rowid WHERE words MATCH ? ORDER BY words.rowid LIMIT ?",
			[]any{fmt.Sprintf(`"%s%d"`, tagNode, s.node), most}
	}
	return removedColumns + "records r WHERE r.key < ? ORDER BY r.key LIMIT ?", []any{s.before, most}
}

// step returns the step that removes records of a selection.
func (s *Store) step(ctx context.Context, of selection) tables.Step {
	return func(most int64) (removed int64, err error) {
		err = s.writeStep(ctx, most, func(ctx context.Context, w *writer, most int64) (err error) {
			removed, err = w.removeStep(ctx, of, most)
			return err
		})
		if err == nil && s.wasFull.Load() {
			err = s.shrink(ctx) // New records and the next step need the space.
		}
		return removed, err
	}
}

func (w *writer) removeStep(ctx context.Context, of selection, most int64) (removed int64, err error) {
	tally := tables.NewTally()
	keys := []byte{'['}
	text, args := of.query(most)
	if err := (reader{w.conn}).Each(ctx, text, args, func(row tables.Row) error {
		var key, node int64
		var r zrelog.Record
		var attrs sql.RawBytes
		if err := row.Scan(&key, &node, &r.Level, &r.Event, &r.Received, &r.Time, &attrs); err != nil {
			return err
		}
		if r.Event == zrelog.Gap {
			r.Attrs, _ = store.ParseAttrs(attrs) // damaged attributes were not counted
		}
		tally.Remove(&r, node, key/keysPerMinute)
		keys = append(strconv.AppendInt(keys, key, 10), ',')
		removed++
		return nil
	}); err != nil || removed == 0 {
		return 0, err
	}
	keys[len(keys)-1] = ']'
	for _, text := range []string{
		"DELETE FROM words WHERE rowid IN (SELECT value FROM json_each(?))",
		"DELETE FROM records WHERE key IN (SELECT value FROM json_each(?))",
	} {
		if err := w.exec(ctx, text, string(keys)); err != nil {
			return 0, err
		}
	}
	if err := w.writeTally(ctx, tally); err != nil {
		return 0, err
	}
	for m := range tally.Minutes {
		if err := w.exec(ctx, "DELETE FROM minutes WHERE minute = ? AND node = ? AND records <= 0", m.At, m.Node); err != nil {
			return 0, err
		}
	}
	for h := range tally.Arrivals {
		if err := w.exec(ctx, "DELETE FROM arrivals WHERE hour = ? AND node = ? AND records <= 0", h.At, h.Node); err != nil {
			return 0, err
		}
	}
	return removed, w.exec(ctx, "INSERT INTO words(words, rank) VALUES('merge', ?)", mergePages)
}

// shrink returns free pages to the file system.
func (s *Store) shrink(ctx context.Context) (err error) {
	for free := 1; free > 0 && err == nil; {
		err = s.writeStep(ctx, vacuumPages, func(ctx context.Context, w *writer, most int64) error {
			vacuum := fmt.Sprintf("PRAGMA incremental_vacuum(%d)", most)
			if err := (reader{w.conn}).Each(ctx, vacuum, nil, func(tables.Row) error { return nil }); err != nil {
				return err
			}
			return w.conn.QueryRowContext(ctx, "PRAGMA freelist_count").Scan(&free)
		})
	}
	return err
}
