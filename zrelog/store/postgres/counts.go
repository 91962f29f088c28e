package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

var counting = tables.Counting{
	Minutes: "SELECT minute, event, sum(records)::bigint, sum(lost)::bigint FROM minutes WHERE minute BETWEEN $1 AND $2 GROUP BY 1, 2",
	Records: "SELECT least((filed - $1) / $2, $3), event, count(*), " +
		"sum(CASE WHEN event = 10 THEN coalesce((attrs ->> 'lost')::bigint, 0) ELSE 0 END)::bigint " +
		"FROM records WHERE filed >= $1 AND filed < $4 GROUP BY 1, 2",
}

// Counts implements store.Store.
func (s *Store) Counts(ctx context.Context, since, until time.Time, steps int) (bins []store.Bin, err error) {
	if err := store.CheckSteps(since, until, steps); err != nil {
		return nil, err
	}
	err = pgx.BeginTxFunc(ctx, s.pool, snapshotTx, func(tx pgx.Tx) error {
		bins, err = tables.Counts(ctx, reader{tx}, counting, since, until, steps)
		return err
	})
	return bins, s.wrapError(err)
}
