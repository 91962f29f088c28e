package sqlite

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/goodbye"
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

// Last searches backward, for fewer nodes in each round.
func (p presences) Last(ctx context.Context, nodes []int64, see func(*store.Entry)) error {
	c := everything()
	c.after = c.before(p.last)
	runs, err := p.runsOf(ctx, nodes)
	if err != nil {
		return err
	}
	c.isWanted = func(r *block.Record) bool {
		return !goodbye.IsBackdated(&zrelog.Record{Event: r.Event, Time: r.Time, Run: runs[r.Source]})
	}
	var latest []*hit
	for left, more := setOf(nodes), true; more && len(left) > 0; {
		c.reporters = onlyNodes(left)
		if err := p.limitToLifetimes(ctx, &c); err != nil {
			return err
		}
		result, err := p.find(ctx, c, max(4*len(left), store.DefaultLimit), 0)
		if err != nil {
			return err
		}
		for _, h := range result.hits {
			if left[h.Node] {
				latest = append(latest, h)
				delete(left, h.Node)
			}
		}
		c.after = result.next()
		more = result.more
	}
	entries, err := p.entries(ctx, latest)
	for i := range entries {
		see(&entries[i])
	}
	return err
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

// limitToLifetimes skips the times in which none of the reporters of c has a sign of life.
func (p presences) limitToLifetimes(ctx context.Context, c *criteria) error {
	if !p.hasBlocks { // Those of version 3 may be out of date.
		return nil
	}
	return p.QueryRowContext(ctx, "SELECT min(coalesce(first_filed, 0)), max(alive_filed) FROM nodes WHERE id IN (SELECT value FROM json_each(?))",
		jsonList(slices.Collect(maps.Keys(c.reporters.Any)))).Scan(&c.since, &c.until)
}

func (p presences) About(ctx context.Context, nodes []int64, see func(*store.Entry)) error {
	const reports = "peer = j.value AND event IN (3,4) AND at <= $2"
	inFacts := fmt.Sprintf("json_each($1) j CROSS JOIN facts r INDEXED BY facts_peer ON %s AND at >= "+
		"coalesce((SELECT at FROM facts INDEXED BY facts_peer WHERE %[1]s ORDER BY at DESC LIMIT 1 OFFSET %d), 0)", reports, tables.LatestReports-1)
	inRows := fmt.Sprintf(`json_each($1) j CROSS JOIN %s r ON r.key IN (SELECT rowid FROM words `+
		`WHERE words MATCH '"%s' || j.value || '" AND ("%s%d" OR "%[3]s%[5]d")' AND rowid <= $2 ORDER BY rowid DESC LIMIT %d)`,
		p.rows, tagPeer, tagEvent, zrelog.Enter, zrelog.Exit, tables.LatestReports)
	return p.read(ctx, inFacts, inRows, nodes, see)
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
	return p.read(ctx, inFacts, inRows, nodes, see)
}

// read reads the records r that inFacts selects, and those that inRows selects from the rows of version 3. Their
// arguments are the nodes, and the last time or key.
func (p presences) read(ctx context.Context, inFacts, inRows string, nodes []int64, see func(*store.Entry)) (err error) {
	const joins = " CROSS JOIN sources s ON s.id = r.source CROSS JOIN nodes n ON n.id = r.node " +
		"LEFT JOIN nodes p ON p.id = r.peer LEFT JOIN groups g ON g.id = r.grp"
	scanEntry := func(row tables.Row) error {
		var e store.Entry
		err := tables.ScanEntry(p, row, &e, &e.Place.At, &e.Place.Seq)
		see(&e)
		return err
	}
	if p.hasBlocks && len(nodes) > 0 {
		columns := fmt.Sprintf(`SELECT r.at, r.number, r.time, r.received, 0, r.flags, 0, r.event, '', `+
			`iif(r.is_goodbye, '{%q:%q}', NULL), n.uuid, '', s.run, p.uuid, g.name FROM `, zrelog.AttrReason, goodbye.Reason)
		err = p.Each(ctx, columns+inFacts+joins, []any{jsonList(nodes), p.last}, scanEntry)
	}
	if err == nil && p.rows != "" && len(nodes) > 0 {
		columns := fmt.Sprintf("SELECT r.key / %d, r.key %% %[1]d, %sFROM ", slots, tables.PresenceColumns)
		err = p.Each(ctx, columns+inRows+joins, []any{jsonList(nodes), p.last*slots + slots - 1}, scanEntry)
	}
	return err
}
