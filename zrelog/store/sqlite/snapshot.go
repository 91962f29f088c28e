package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// presences is the condition of the index of that name. SQLite only uses the index for
// queries with exactly the same condition.
const presences = "event IN (1,2,3,4,7,8,9,12)"

// Snapshot implements store.Store. It needs a few index lookups for each pair of nodes that was
// ever connected, regardless of the number of records.
func (s *Store) Snapshot(ctx context.Context, at time.Time) (store.Snapshot, error) {
	s.reading.RLock()
	defer s.reading.RUnlock()
	var snap store.Snapshot
	err := s.readTx(ctx, func(tx *sql.Tx) (err error) {
		snap, err = snapshot(ctx, tx, at)
		return err
	})
	return snap, s.wrapError(err)
}

// presenceKey is a (node, peer, group) with a reported presence.
type presenceKey struct{ node, peer, group int64 }

// snapshotReader reads a snapshot.
type snapshotReader struct {
	last     int64 // key
	next, of *sql.Stmt
	ids      map[int64]zre.ID
	groups   map[int64]string
	facts    []store.Fact
}

func snapshot(ctx context.Context, tx *sql.Tx, at time.Time) (snap store.Snapshot, err error) {
	l := snapshotReader{last: keyOf(at) + slots - 1, ids: map[int64]zre.ID{}, groups: map[int64]string{}}
	names := map[zre.ID]string{}
	db := reader{tx}
	if err := db.Each(ctx, "SELECT id, uuid, name FROM nodes", nil, func(row tables.Row) error {
		var n int64
		var id zre.ID
		var name string
		err := row.Scan(&n, db.ID(&id), &name)
		l.ids[n] = id
		names[id] = name
		return err
	}); err != nil {
		return snap, err
	}
	if err := db.Each(ctx, "SELECT id, name FROM groups", nil, func(row tables.Row) error {
		var n int64
		var name string
		err := row.Scan(&n, &name)
		l.groups[n] = name
		return err
	}); err != nil {
		return snap, err
	}
	var some bool
	if err := tx.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM records WHERE key <= ?)", l.last).Scan(&some); err != nil || !some {
		return store.Snapshot{At: at}, err
	}
	witnesses, err := l.witnesses(ctx, tx)
	if err != nil {
		return snap, err
	}
	if err := l.readFacts(ctx, tx); err != nil {
		return snap, err
	}
	return store.Fold(at, l.facts, witnesses, func(c store.Cursor) time.Time { return time.UnixMicro(c.At).UTC() }, names), nil
}

// witnesses returns the last record of each reporter.
func (l *snapshotReader) witnesses(ctx context.Context, tx *sql.Tx) (found []store.Witness, err error) {
	latest, err := tx.PrepareContext(ctx, "SELECT s.run, r.received FROM words CROSS JOIN records r ON r.key = words.rowid "+
		"JOIN sources s ON s.id = r.source WHERE words MATCH ? AND words.rowid <= ? ORDER BY words.rowid DESC LIMIT 1")
	if err != nil {
		return nil, err
	}
	defer func() { _ = latest.Close() }()
	reporters, err := tables.List(ctx, reader{tx}, "SELECT DISTINCT node FROM sources")
	for _, n := range reporters {
		w := store.Witness{Node: l.ids[n]}
		err := latest.QueryRowContext(ctx, fmt.Sprintf(`"%s%d"`, tagNode, n), l.last).Scan(&w.Run, &w.Received)
		if errors.Is(err, sql.ErrNoRows) {
			continue
		}
		if err != nil {
			return nil, err
		}
		found = append(found, w)
	}
	return found, err
}

// readFacts fills facts.
func (l *snapshotReader) readFacts(ctx context.Context, tx *sql.Tx) (err error) {
	l.next, err = tx.PrepareContext(ctx, "SELECT node, peer, grp FROM records WHERE "+presences+
		" AND (node, peer, grp) > (?,?,?) ORDER BY node, peer, grp LIMIT 1")
	if err != nil {
		return err
	}
	defer func() { _ = l.next.Close() }()
	l.of, err = tx.PrepareContext(ctx, "SELECT r.key, s.run, r.received FROM records r JOIN sources s ON s.id = r.source WHERE r."+presences+
		" AND r.node = ? AND r.peer = ? AND r.grp = ? AND r.event = ? AND r.key <= ? ORDER BY r.key DESC LIMIT 1")
	if err != nil {
		return err
	}
	defer func() { _ = l.of.Close() }()
	p := presenceKey{-1, -1, -1}
	for {
		err := l.next.QueryRowContext(ctx, p.node, p.peer, p.group).Scan(&p.node, &p.peer, &p.group)
		if errors.Is(err, sql.ErrNoRows) {
			return nil
		}
		if err == nil && p.group != 0 {
			err = l.latest(ctx, p, zrelog.Join, zrelog.Leave, zrelog.Leader)
		} else if err == nil {
			err = errors.Join(l.latest(ctx, p, zrelog.Enter, zrelog.Exit), l.latest(ctx, p, zrelog.Evasive, zrelog.Silent))
		}
		if err != nil {
			return err
		}
	}
}

// latest adds the last of these events for p, if there is one.
func (l *snapshotReader) latest(ctx context.Context, p presenceKey, events ...zrelog.Event) error {
	last := int64(-1)
	a := store.Fact{Node: l.ids[p.node], Peer: l.ids[p.peer], Group: l.groups[p.group]}
	for _, e := range events {
		var key, run, received int64
		err := l.of.QueryRowContext(ctx, p.node, p.peer, p.group, e, l.last).Scan(&key, &run, &received)
		switch {
		case errors.Is(err, sql.ErrNoRows):
		case err != nil:
			return err
		case key > last:
			last = key
			a.Event = e
			a.Run = run
			a.Received = received
		}
	}
	if last >= 0 {
		a.Place = cursorAt(last)
		l.facts = append(l.facts, a)
	}
	return nil
}
