package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// snapshotTx makes all queries of a transaction see the same state.
var snapshotTx = pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}

const selectWitnesses = `SELECT n.uuid, s.run, r.received FROM (SELECT DISTINCT node FROM sources) d JOIN nodes n ON n.id = d.node
CROSS JOIN LATERAL (SELECT source, received FROM records WHERE node = d.node AND filed <= $1 ORDER BY filed DESC, place DESC LIMIT 1) r
JOIN sources s ON s.id = r.source`

// selectFacts selects the last presence of each node, peer and group, and separately the
// last EVASIVE or SILENT.
const selectFacts = `SELECT n.uuid, p.uuid, coalesce(g.name, ''), r.event, r.filed, r.place, s.run, r.received FROM (
	SELECT DISTINCT ON (node, peer, grp, event IN (7,8)) * FROM records WHERE event IN (1,2,3,4,7,8,9) AND event <> 0 AND filed <= $1
	ORDER BY node, peer, grp, event IN (7,8), filed DESC, place DESC
) r JOIN nodes n ON n.id = r.node LEFT JOIN nodes p ON p.id = r.peer LEFT JOIN groups g ON g.id = r.grp JOIN sources s ON s.id = r.source`

// Snapshot implements store.Store. It scans all presence events (see store.Presences) up to the
// given time.
func (s *Store) Snapshot(ctx context.Context, at time.Time) (snap store.Snapshot, err error) {
	err = pgx.BeginTxFunc(ctx, s.pool, snapshotTx, func(tx pgx.Tx) error {
		db := reader{tx}
		names := map[zre.ID]string{}
		if err := db.Each(ctx, "SELECT uuid, name FROM nodes", nil, func(row tables.Row) error {
			var id zre.ID
			var name string
			err := row.Scan(db.ID(&id), &name)
			names[id] = name
			return err
		}); err != nil {
			return err
		}
		witnesses, err := tables.Collect(ctx, db, func(w *store.Witness) []any {
			return []any{db.ID(&w.Node), &w.Run, &w.Received}
		}, selectWitnesses, at.UnixNano())
		if err != nil {
			return err
		}
		facts, err := tables.Collect(ctx, db, func(a *store.Fact) []any {
			return []any{db.ID(&a.Node), db.ID(&a.Peer), &a.Group, &a.Event, &a.Place.At, &a.Place.Seq, &a.Run, &a.Received}
		}, selectFacts, at.UnixNano())
		if err != nil {
			return err
		}
		snap = store.Fold(at, facts, witnesses, func(c store.Cursor) time.Time { return time.Unix(0, c.At).UTC() }, names)
		return nil
	})
	return snap, s.wrapError(err)
}

// Stats implements store.Store. Bytes is computed from the stored records, because
// PostgreSQL keeps the space of removed ones for reuse.
func (s *Store) Stats(ctx context.Context) (store.Stats, error) {
	st := tables.NewStats()
	err := pgx.BeginTxFunc(ctx, s.pool, snapshotTx, func(tx pgx.Tx) error {
		var first, last *int64
		if err := tx.QueryRow(ctx, "SELECT (SELECT filed FROM records ORDER BY filed LIMIT 1), "+
			"(SELECT filed FROM records ORDER BY filed DESC LIMIT 1)").Scan(&first, &last); err != nil {
			return err
		}
		if first != nil && last != nil {
			st.Oldest = time.Unix(0, *first).UTC()
			st.Newest = time.Unix(0, *last).UTC()
		}
		return tables.AddStats(ctx, reader{tx}, &st, "SELECT n.uuid, m.level, m.event, sum(m.records)::bigint, sum(m.lost)::bigint, sum(m.size)::bigint "+
			"FROM minutes m JOIN nodes n ON n.id = m.node GROUP BY n.uuid, m.level, m.event HAVING sum(m.records) > 0")
	})
	return st, s.wrapError(err)
}
