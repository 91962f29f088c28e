package postgres

import (
	"context"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// removeBefore removes up to $2 of the oldest records filed before $1, and removeOf up to
// $2 of those of node $1. Both also update the counts in minutes and arrivals.
const (
	removeBefore = "WITH old AS MATERIALIZED (SELECT filed, place FROM records WHERE filed < $1 ORDER BY filed, place LIMIT $2), " + removeOld
	removeOf     = "WITH old AS MATERIALIZED (SELECT filed, place FROM records WHERE node = $1 ORDER BY filed, place LIMIT $2), " + removeOld
)

const removeOld = `gone AS (
	DELETE FROM records r USING old WHERE r.filed = old.filed AND r.place = old.place
	RETURNING (r.filed / 60000000000)::int AS minute, r.node, r.level, r.event, r.size::bigint AS size,
		(CASE r.received WHEN 0 THEN r.filed ELSE r.received END / 3600000000000)::int AS hour,
		CASE WHEN r.event = 10 THEN greatest(coalesce((r.attrs ->> 'lost')::bigint, 0), 0) ELSE 0 END AS lost
), counted AS (
	SELECT minute, node, level, event, count(*) AS records, sum(size) AS size, sum(lost) AS lost
	FROM gone GROUP BY minute, node, level, event
), updated AS (
	UPDATE minutes m SET records = m.records - c.records, size = m.size - c.size, lost = m.lost - c.lost
	FROM counted c WHERE m.minute = c.minute AND m.node = c.node AND m.level = c.level AND m.event = c.event
), came AS (
	UPDATE arrivals a SET records = a.records - g.records
	FROM (SELECT hour, node, count(*) AS records FROM gone GROUP BY hour, node) g WHERE a.hour = g.hour AND a.node = g.node
)
SELECT count(*) FROM gone`

// pruneUnused deletes zero counts and unreferenced rows, except the newest of each table, so that a
// peer cannot fill the disk with invented node names. A run is kept while its node has records,
// because they may belong to it.
var pruneUnused = []string{
	"DELETE FROM minutes WHERE records <= 0",
	"DELETE FROM arrivals WHERE records <= 0",
	fmt.Sprintf("DELETE FROM sources s WHERE id <= (SELECT max(id) FROM sources) - %d AND "+
		"NOT EXISTS (SELECT 1 FROM arrivals a WHERE a.node = s.node)", store.MaxIdle),
	fmt.Sprintf("DELETE FROM nodes n WHERE id <= (SELECT max(id) FROM nodes) - %d AND NOT EXISTS (SELECT 1 FROM sources s WHERE s.node = n.id) AND "+
		"NOT EXISTS (SELECT 1 FROM records r WHERE r.peer = n.id AND r.peer <> 0)", store.MaxIdle),
	fmt.Sprintf("DELETE FROM groups g WHERE id <= (SELECT max(id) FROM groups) - %d AND "+
		"NOT EXISTS (SELECT 1 FROM records r WHERE r.grp = g.id AND r.grp <> 0)", store.MaxIdle),
}

// Prune implements store.Store. PostgreSQL's autovacuum reclaims the space.
func (s *Store) Prune(ctx context.Context, r store.Retention) (removed int64, err error) {
	if err := s.writable(ctx); err != nil {
		return 0, err
	}
	before, err := tables.Before(ctx, reader{s.pool}, r)
	if err != nil {
		return 0, s.wrapError(err)
	}
	if !before.IsZero() {
		removed, err = tables.Remove(s.step(ctx, removeBefore, before.UnixNano()), math.MaxInt64)
	}
	for err == nil && r.Bytes > 0 {
		var n int64
		if n, err = s.removeExcess(ctx, r.Bytes); n == 0 {
			break
		}
		removed += n
	}
	for _, text := range pruneUnused {
		if err == nil && removed > 0 {
			err = s.exclusively(ctx, func(tx pgx.Tx) error {
				_, err := tx.Exec(ctx, text)
				return err
			})
			if breaksReference(err) { // a node has just begun a run: the next Prune tries again
				err = nil
			}
		}
	}
	return removed, s.wrapError(err)
}

// exclusively runs work in a transaction while no process can append.
func (s *Store) exclusively(ctx context.Context, work func(pgx.Tx) error) error {
	return pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, lockPrune, s.schema); err != nil {
			return err
		}
		return work(tx)
	})
}

// removeExcess removes records until the log has at most that size.
func (s *Store) removeExcess(ctx context.Context, most int64) (removed int64, err error) {
	var records, size int64
	if err := s.pool.QueryRow(ctx, selectTotals).Scan(&records, &size); err != nil || size <= most {
		return 0, err
	}
	held, err := tables.Arrivals(ctx, reader{s.pool})
	if err != nil {
		return 0, err
	}
	return tables.RemoveExcess(held, records, size, most, func(node int64) tables.Step { return s.step(ctx, removeOf, node) })
}

// step returns the step that runs removeBefore or removeOf.
func (s *Store) step(ctx context.Context, text string, of int64) tables.Step {
	return func(most int64) (removed int64, err error) {
		err = s.exclusively(ctx, func(tx pgx.Tx) error { return tx.QueryRow(ctx, text, of, most).Scan(&removed) })
		return removed, err
	}
}
