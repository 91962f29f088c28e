package sqlite

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// Snapshot implements store.Store. It reads records only for the nodes that had not ended by that
// time, except in a read-only log of release 0.6.0 or earlier.
func (s *Store) Snapshot(ctx context.Context, at time.Time) (store.Snapshot, error) {
	if s.opt.Existing { // Otherwise, Open has done it.
		s.prepareLifetimes(context.WithoutCancel(ctx))
	}
	s.reading.RLock()
	defer s.reading.RUnlock()
	var snap store.Snapshot
	err := s.readTx(ctx, func(tx *sql.Tx) error {
		isIndexed, err := hasLifetimes(ctx, tx)
		if err == nil {
			snap, err = tables.Snapshot(ctx, presences{reader{tx}, keyOf(at) + slots - 1}, at, isIndexed)
		}
		return err
	})
	return snap, s.wrapError(err)
}

// presences implements tables.Presences.
type presences struct {
	reader
	lastKey int64
}

func (presences) When(place store.Cursor) time.Time { return time.UnixMicro(place.At).UTC() }

func (p presences) Last(ctx context.Context, nodes []int64, see func(*store.Entry)) error {
	return p.read(ctx, latestKeys(tagNode, "", "(SELECT "+tables.IsSignOfLife+" FROM records l WHERE l.key = words.rowid)", 1), nodes, see)
}

func (p presences) About(ctx context.Context, nodes []int64, see func(*store.Entry)) error {
	events := fmt.Sprintf(` AND ("%s%d" OR "%[1]s%[3]d")`, tagEvent, zrelog.Enter, zrelog.Exit)
	return p.read(ctx, latestKeys(tagPeer, events, "true", tables.LatestReports), nodes, see)
}

// latestKeys returns the SQL that selects the last records with each node's tag that also match more, and
// meet a condition.
func latestKeys(tag, more, condition string, limit int) string {
	return fmt.Sprintf(`json_each($1) j CROSS JOIN records r ON r.key IN (SELECT rowid FROM words `+
		`WHERE words MATCH '"%s' || j.value || '"%s' AND rowid <= $2 AND %s ORDER BY rowid DESC LIMIT %d)`, tag, more, condition, limit)
}

func (p presences) Between(ctx context.Context, nodes []int64, see func(*store.Entry)) error {
	peer := "peer"
	if len(nodes) > tables.MaxPairedNodes {
		peer = "+peer" // makes SQLite scan the peers of each node instead
	}
	// SQLite uses a partial index only for a query that repeats its condition exactly.
	return p.read(ctx, "(SELECT max(key) AS key FROM records INDEXED BY presences WHERE event IN (1,2,3,4,7,8,9,12) AND event <> 12 "+
		"AND node IN (SELECT value FROM json_each($1)) AND "+peer+" IN (SELECT value FROM json_each($1)) AND key <= $2 "+
		"GROUP BY node, peer, grp, event) latest CROSS JOIN records r ON r.key = latest.key", nodes, see)
}

// read reads the records r that from selects. Its arguments are the nodes and the last key.
func (p presences) read(ctx context.Context, from string, nodes []int64, see func(*store.Entry)) error {
	list, err := json.Marshal(nodes)
	if err != nil || len(nodes) == 0 {
		return err
	}
	text := "SELECT r.key, " + tables.PresenceColumns + "FROM " + from + joins
	return p.Each(ctx, text, []any{string(list), p.lastKey}, func(row tables.Row) error {
		var e store.Entry
		var key int64
		err := tables.ScanEntry(p, row, &e, &key)
		e.Place = cursorAt(key)
		see(&e)
		return err
	})
}
