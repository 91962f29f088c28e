package sqlite

import (
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/goodbye"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// Snapshot implements store.Store. It reads records only for the nodes that had not ended by that
// time, except in a read-only log of release 0.6.0 or earlier.
func (s *Store) Snapshot(ctx context.Context, at time.Time) (snap store.Snapshot, err error) {
	if s.opt.Existing { // Otherwise, Open has done it.
		s.prepareLifetimes(context.WithoutCancel(ctx))
	}
	err = s.view(ctx, func(v view) error {
		isIndexed, err := hasLifetimes(ctx, v)
		if err == nil {
			last := min(max(at.UnixMicro(), 0), block.MaxMicros)
			snap, err = tables.Snapshot(ctx, presences{v, last}, at, isIndexed)
		}
		return err
	})
	return snap, err
}

// presences implements tables.Presences.
type presences struct {
	view

	last int64 // in µs
}

func (presences) When(place store.Cursor) time.Time { return timeOf(place.At) }

func (p presences) Last(ctx context.Context, nodes []int64, see func(*store.Entry)) error {
	latest := map[zre.ID]*store.Entry{}
	keepLatest := func(e *store.Entry) {
		if old := latest[e.Node]; old == nil || old.Place.Compare(e.Place) < 0 {
			latest[e.Node] = e
		}
	}
	entries, err := p.lastInBlocks(ctx, nodes)
	for i := range entries {
		keepLatest(&entries[i])
	}
	if err == nil {
		isSignOfLife := fmt.Sprintf("(SELECT %s FROM %s l WHERE l.key = words.rowid)", tables.IsSignOfLife, p.rows)
		err = p.readRows(ctx, p.latestRows(tagNode, "", isSignOfLife, 1), nodes, keepLatest)
	}
	for _, e := range latest {
		see(e)
	}
	return err
}

func (p presences) lastInBlocks(ctx context.Context, nodes []int64) ([]store.Entry, error) {
	if !p.hasBlocks || len(nodes) == 0 {
		return nil, nil
	}
	runs, err := p.runsOf(ctx, nodes)
	if err != nil {
		return nil, err
	}
	c := everything()
	c.after = c.before(p.last)
	c.reporters = onlyNodes(setOf(nodes))
	c.isWanted = func(r *block.Record) bool {
		return !goodbye.IsBackdated(&zrelog.Record{Event: r.Event, Time: r.Time, Run: runs[r.Source]})
	}
	const selectLifetimes = "SELECT min(coalesce(first_filed, 0)), max(alive_filed) FROM nodes WHERE id IN (SELECT value FROM json_each(?))"
	if err := p.QueryRowContext(ctx, selectLifetimes, jsonList(nodes)).Scan(&c.since, &c.until); err != nil {
		return nil, err
	}
	blocks := view{p.reader, layout{hasBlocks: true}}
	hits, err := blocks.findLatestOfEach(ctx, c)
	if err != nil {
		return nil, err
	}
	return p.entries(ctx, hits)
}

// runsOf returns the starts of the runs of nodes, by source.
func (p presences) runsOf(ctx context.Context, nodes []int64) (map[int64]int64, error) {
	runs := map[int64]int64{}
	const selectRuns = "SELECT id, run FROM sources WHERE node IN (SELECT value FROM json_each(?))"
	return runs, p.Each(ctx, selectRuns, []any{jsonList(nodes)}, func(row tables.Row) error {
		var source, run int64
		err := row.Scan(&source, &run)
		runs[source] = run
		return err
	})
}

func (p presences) About(ctx context.Context, nodes []int64, see func(*store.Entry)) error {
	const reports = "peer = j.value AND event IN (3,4) AND at <= $2"
	inFacts := fmt.Sprintf("json_each($1) j CROSS JOIN facts r INDEXED BY facts_peer ON %s AND at >= "+
		"coalesce((SELECT at FROM facts INDEXED BY facts_peer WHERE %[1]s ORDER BY at DESC LIMIT 1 OFFSET %d), 0)", reports, tables.LatestReports-1)
	if err := p.readFacts(ctx, inFacts, nodes, see); err != nil {
		return err
	}
	events := fmt.Sprintf(` AND ("%s%d" OR "%[1]s%[3]d")`, tagEvent, zrelog.Enter, zrelog.Exit)
	return p.readRows(ctx, p.latestRows(tagPeer, events, "true", tables.LatestReports), nodes, see)
}

// latestRows returns the SQL that selects the last rows with each node's tag that also match more, and meet a condition.
func (p presences) latestRows(tag, more, condition string, limit int) string {
	return fmt.Sprintf(`json_each($1) j CROSS JOIN %s r ON r.key IN (SELECT rowid FROM words `+
		`WHERE words MATCH '"%s' || j.value || '"%s' AND rowid <= $2 AND %s ORDER BY rowid DESC LIMIT %d)`, p.rows, tag, more, condition, limit)
}

func (p presences) Between(ctx context.Context, nodes []int64, see func(*store.Entry)) error {
	peer := "peer"
	if len(nodes) > tables.MaxPairedNodes {
		peer = "+peer" // makes SQLite scan the peers of each node instead
	}
	pairs := "node IN (SELECT value FROM json_each($1)) AND " + peer + " IN (SELECT value FROM json_each($1))"
	inFacts := "(SELECT node, peer, grp, event, max(at) AS at FROM facts WHERE " + pairs + " AND at <= $2 " +
		"GROUP BY node, peer, grp, event) CROSS JOIN facts r USING (node, peer, grp, event, at)"
	// SQLite uses a partial index only for a query that repeats its condition exactly.
	inRows := "(SELECT max(key) AS key FROM " + p.rows + " INDEXED BY presences WHERE event IN (1,2,3,4,7,8,9,12) AND event <> 12 AND " +
		pairs + " AND key <= $2 GROUP BY node, peer, grp, event) latest CROSS JOIN " + p.rows + " r ON r.key = latest.key"
	if err := p.readFacts(ctx, inFacts, nodes, see); err != nil {
		return err
	}
	return p.readRows(ctx, inRows, nodes, see)
}

// readFacts reads the facts r that from selects. Its arguments are the nodes and the last time.
func (p presences) readFacts(ctx context.Context, from string, nodes []int64, see func(*store.Entry)) error {
	if !p.hasBlocks || len(nodes) == 0 {
		return nil
	}
	columns := fmt.Sprintf(`SELECT r.at, r.number, r.time, r.received, 0, r.flags, 0, r.event, '', `+
		`iif(r.is_goodbye, '{%q:%q}', NULL), n.uuid, '', s.run, p.uuid, g.name FROM `, zrelog.AttrReason, goodbye.Reason)
	return p.read(ctx, columns+from, []any{jsonList(nodes), p.last}, see)
}

// readRows is like readFacts for the rows of version 3, with the last key instead of the time.
func (p presences) readRows(ctx context.Context, from string, nodes []int64, see func(*store.Entry)) error {
	if p.rows == "" || len(nodes) == 0 {
		return nil
	}
	columns := fmt.Sprintf("SELECT r.key / %d, r.key %% %[1]d, %sFROM ", slots, tables.PresenceColumns)
	return p.read(ctx, columns+from, []any{jsonList(nodes), p.last*slots + slots - 1}, see)
}

func (p presences) read(ctx context.Context, query string, args []any, see func(*store.Entry)) error {
	const joins = " CROSS JOIN sources s ON s.id = r.source CROSS JOIN nodes n ON n.id = r.node " +
		"LEFT JOIN nodes p ON p.id = r.peer LEFT JOIN groups g ON g.id = r.grp"
	return p.Each(ctx, query+joins, args, func(row tables.Row) error {
		var e store.Entry
		err := tables.ScanEntry(p, row, &e, &e.Place.At, &e.Place.Seq)
		see(&e)
		return err
	})
}
