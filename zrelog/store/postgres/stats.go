package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// Stats implements store.Store. Bytes is computed from the stored records, because
// PostgreSQL keeps the space of removed ones for reuse.
func (s *Store) Stats(ctx context.Context) (store.Stats, error) {
	st := tables.NewStats()
	err := pgx.BeginTxFunc(ctx, s.pool, snapshotTx, func(tx pgx.Tx) error {
		if err := readExtent(ctx, tx, &st); err != nil {
			return err
		}
		return tables.AddStats(ctx, reader{tx}, &st, "SELECT n.uuid, m.level, m.event, sum(m.records)::bigint, sum(m.lost)::bigint, sum(m.size)::bigint "+
			"FROM minutes m JOIN nodes n ON n.id = m.node GROUP BY n.uuid, m.level, m.event HAVING sum(m.records) > 0")
	})
	return st, s.wrapError(err)
}

// selectTotals selects the number of records and their size.
const selectTotals = "SELECT coalesce(sum(records), 0)::bigint, coalesce(sum(size), 0)::bigint FROM minutes"

// Totals provides the result of store.Totals.
func (s *Store) Totals(ctx context.Context) (st store.Stats, err error) {
	err = pgx.BeginTxFunc(ctx, s.pool, snapshotTx, func(tx pgx.Tx) error {
		if err := readExtent(ctx, tx, &st); err != nil {
			return err
		}
		return tx.QueryRow(ctx, selectTotals).Scan(&st.Records, &st.Bytes)
	})
	return st, s.wrapError(err)
}

// readExtent sets Oldest and Newest.
func readExtent(ctx context.Context, tx pgx.Tx, st *store.Stats) error {
	var first, last *int64
	if err := tx.QueryRow(ctx, "SELECT (SELECT filed FROM records ORDER BY filed LIMIT 1), "+
		"(SELECT filed FROM records ORDER BY filed DESC LIMIT 1)").Scan(&first, &last); err != nil {
		return err
	}
	if first != nil && last != nil {
		st.Oldest = time.Unix(0, *first).UTC()
		st.Newest = time.Unix(0, *last).UTC()
	}
	return nil
}
