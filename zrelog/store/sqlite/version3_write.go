package sqlite

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// appendRows adds records to a log of version 3, which this program may not upgrade.
func (w *writer) appendRows(ctx context.Context, records []zrelog.Record) error {
	records = slices.Clone(records)
	for i := range records {
		records[i].Filing = zrelog.FileByClock // The format has no other rule.
	}
	// The full-text index needs ascending keys.
	slices.SortStableFunc(records, func(a, b zrelog.Record) int { return cmp.Compare(micros(&a), micros(&b)) })
	tally := tables.NewTally()
	key := int64(0)
	for i := range records {
		r := &records[i]
		c, err := w.ids.Columns(ctx, r)
		if err == nil {
			key, err = w.freeKey(ctx, max(key+1, micros(r)*slots))
		}
		if err == nil {
			err = w.insertRow(ctx, key, r, &c)
		}
		if err != nil {
			return err
		}
		tally.Add(r, &c, key/slots/microsPerMinute, 0)
	}
	return w.writeTally(ctx, tally)
}

func micros(r *zrelog.Record) int64 { return block.Micros(store.Filed(r)) }

// freeKey returns the first key from key on that follows all others of its microsecond.
func (w *writer) freeKey(ctx context.Context, key int64) (int64, error) {
	s, err := w.prepared(ctx, "SELECT coalesce(max(key) + 1, ?1) FROM records WHERE key BETWEEN ?1 AND ?2")
	for err == nil {
		last := key | (slots - 1)
		if err = s.QueryRowContext(ctx, key, last).Scan(&key); key <= last {
			break
		}
	}
	return key, err
}

func (w *writer) insertRow(ctx context.Context, key int64, r *zrelog.Record, c *tables.Columns) error {
	err := w.exec(ctx, "INSERT INTO records(key, time, received, source, seq, flags, level, event, node, peer, grp, text, attrs) "+
		"VALUES(?,?,?,?,?,?,?,?,?,?,?,?,?)", key, r.Time, r.Received, c.Source, int64(r.Seq), c.Flags, int64(r.Level), int64(r.Event),
		c.Node, c.Peer, c.Group, r.Text, tables.Attrs(r))
	if err != nil {
		return err
	}
	words := fmt.Appendf(store.AppendRecord(nil, r), " %s%d %s%d", tagNode, c.Node, tagEvent, r.Event)
	if c.Peer != 0 {
		words = fmt.Appendf(words, " %s%d", tagPeer, c.Peer)
	}
	if c.Group != 0 {
		words = fmt.Appendf(words, " %s%d", tagGroup, c.Group)
	}
	if r.Level < zrelog.Info {
		words = fmt.Appendf(words, " %s%d", tagLevel, r.Level)
	}
	return w.exec(ctx, "INSERT INTO words(rowid, w) VALUES(?,?)", key, string(words))
}

// removeRows deletes rows and their words.
func (w *writer) removeRows(ctx context.Context, rows []*block.Record) error {
	// mergePages is how many pages of the full-text index a step may merge, which frees those of removed words.
	const mergePages = 200
	if len(rows) == 0 {
		return nil
	}
	keys := make([]int64, len(rows))
	for i, r := range rows {
		keys[i] = r.Place.At*slots + r.Place.Seq
	}
	err := w.exec(ctx, "DELETE FROM "+w.layout.rows+" WHERE key IN (SELECT value FROM json_each(?))", jsonList(keys))
	if err != nil {
		return err
	}
	if err := w.exec(ctx, "DELETE FROM words WHERE rowid IN (SELECT value FROM json_each(?))", jsonList(keys)); err != nil {
		return err
	}
	return w.exec(ctx, "INSERT INTO words(words, rank) VALUES('merge', ?)", mergePages)
}
