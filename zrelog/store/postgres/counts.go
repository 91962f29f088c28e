package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

const (
	countMinutes = "SELECT minute, event, sum(records)::bigint, sum(lost)::bigint FROM minutes WHERE minute BETWEEN $1 AND $2 GROUP BY 1, 2"
	// countRecords takes the start and the length of a step in nanoseconds, the last step, and the end.
	countRecords = "SELECT least((filed - $1) / $2, $3), event, count(*), " +
		"sum(CASE WHEN event = 10 THEN coalesce((attrs ->> 'lost')::bigint, 0) ELSE 0 END)::bigint " +
		"FROM records WHERE filed >= $1 AND filed < $4 GROUP BY 1, 2"
)

// Counts implements store.Store.
func (s *Store) Counts(ctx context.Context, since, until time.Time, steps int) (bins []store.Bin, err error) {
	if err := store.CheckSteps(since, until, steps); err != nil {
		return nil, err
	}
	err = pgx.BeginTxFunc(ctx, s.pool, snapshotTx, func(tx pgx.Tx) error {
		var isEnough bool
		bins, isEnough, err = tables.Estimate(ctx, reader{tx}, countMinutes, since, until, steps)
		if err != nil || isEnough {
			return err
		}
		clear(bins)
		args := []any{since.UnixNano(), int64(until.Sub(since)) / int64(steps), int64(steps - 1), until.UnixNano()}
		return reader{tx}.Each(ctx, countRecords, args, func(row tables.Row) error {
			var i, records, lost int64
			var event zrelog.Event
			err := row.Scan(&i, &event, &records, &lost)
			if err == nil {
				bins[i].Add(event, records)
				bins[i].Lost += lost
			}
			return err
		})
	})
	return bins, s.wrapError(err)
}
