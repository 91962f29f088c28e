package sqlite

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// Stats implements store.Store. It reads the per-minute totals, not the records themselves.
func (s *Store) Stats(ctx context.Context) (st store.Stats, err error) {
	err = s.view(ctx, func(v view) error {
		st = tables.NewStats()
		if err := v.readExtent(ctx, &st); err != nil {
			return err
		}
		return tables.AddStats(ctx, v, &st, "SELECT n.uuid, m.level, m.event, sum(m.records), sum(m.lost), 0 "+
			"FROM minutes m JOIN nodes n ON n.id = m.node GROUP BY m.node, m.level, m.event")
	})
	return st, err
}

// Totals provides the result of store.Totals.
func (s *Store) Totals(ctx context.Context) (st store.Stats, err error) {
	err = s.view(ctx, func(v view) (err error) {
		st.Records, err = tables.CountRecords(ctx, v)
		if err != nil {
			return err
		}
		return v.readExtent(ctx, &st)
	})
	return st, err
}

// readExtent sets Bytes, Oldest and Newest.
func (v view) readExtent(ctx context.Context, st *store.Stats) (err error) {
	st.Bytes, err = sizeOf(ctx, v)
	if err != nil {
		return err
	}
	for _, end := range []*time.Time{&st.Oldest, &st.Newest} {
		c := everything()
		c.isOldestFirst = end == &st.Oldest
		result, err := v.find(ctx, c, 1, 0)
		if err != nil {
			return err
		}
		switch {
		case len(result.hits) > 0:
			*end = time.Unix(0, result.hits[0].Filed()).UTC()
		case len(result.damaged) > 0:
			*end = timeOf(result.damaged[0].Oldest)
		}
	}
	return nil
}

// sizeOf returns the size of the database without its free pages.
func sizeOf(ctx context.Context, q queryer) (bytes int64, err error) {
	err = q.QueryRowContext(ctx, "SELECT ((SELECT page_count FROM pragma_page_count) - (SELECT freelist_count FROM pragma_freelist_count)) "+
		"* (SELECT page_size FROM pragma_page_size)").Scan(&bytes)
	return bytes, err
}

// Last implements store.Store.
func (s *Store) Last(ctx context.Context, node zre.ID, run int64) (seq uint64, err error) {
	var last int64
	err = s.view(ctx, func(v view) error {
		return v.QueryRowContext(ctx, "SELECT coalesce(max(last), 0) FROM sources WHERE run = ? AND node = (SELECT id FROM nodes WHERE uuid = ?)",
			run, node[:]).Scan(&last)
	})
	return uint64(last), err
}

// Nodes implements store.Store.
func (s *Store) Nodes(ctx context.Context) (nodes []store.Node, err error) {
	err = s.view(ctx, func(v view) error {
		condition := "uuid <> zeroblob(16)"
		switch has, err := hasLifetimes(ctx, v); {
		case err != nil:
			return err
		case has:
			condition += " AND NOT (" + hasOnlyPosition + ")"
		}
		nodes, err = tables.Nodes(ctx, v, condition)
		return err
	})
	return nodes, err
}
