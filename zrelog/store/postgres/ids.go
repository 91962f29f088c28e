package postgres

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// errForgotten means that another process has deleted a row whose ID is cached here.
var errForgotten = errors.New("a node, source or group row was deleted concurrently")

// lockAppend and lockPrune keep Prune from removing rows that a batch refers to while it
// is stored. Several batches can be stored at the same time.
const (
	lockAppend = "SELECT pg_advisory_xact_lock_shared(1514950471, hashtext($1))"
	lockPrune  = "SELECT pg_advisory_xact_lock(1514950471, hashtext($1))"
)

// lockRows checks that the rows that b refers to exist, and prevents their deletion.
func (s *Store) lockRows(ctx context.Context, tx pgx.Tx, b *batch) error {
	if _, err := tx.Exec(ctx, lockAppend, s.schema); err != nil {
		return err
	}
	used := func(columns ...[]int32) []int32 {
		all := slices.Concat(columns...)
		slices.Sort(all)
		all = slices.Compact(all)
		return slices.DeleteFunc(all, func(id int32) bool { return id == 0 })
	}
	nodes, sources, groups := used(b.node, b.peer), used(b.source), used(b.group)
	found := 0
	err := tx.QueryRow(ctx, "SELECT (SELECT count(*) FROM nodes WHERE id = ANY($1)) + (SELECT count(*) FROM sources WHERE id = ANY($2)) + "+
		"(SELECT count(*) FROM groups WHERE id = ANY($3))", nodes, sources, groups).Scan(&found)
	if err == nil && found != len(nodes)+len(sources)+len(groups) {
		err = errForgotten
	}
	return err
}

// registry implements tables.Registry. It uses separate transactions, so that no other process
// has to wait for the batch.
type registry struct{ s *Store }

func (r registry) Node(ctx context.Context, id zre.ID, name string) (row tables.Node, err error) {
	// Try SELECT first, because an INSERT consumes an ID even on conflict.
	err = r.s.pool.QueryRow(ctx, "SELECT id, name FROM nodes WHERE uuid = $1", [16]byte(id)).Scan(&row.Number, &row.Name)
	isRenamed := err == nil && name != "" && name != row.Name
	if errors.Is(err, pgx.ErrNoRows) || isRenamed {
		text := "UPDATE nodes SET name = $2 WHERE uuid = $1 RETURNING id, name"
		if err != nil {
			text = "INSERT INTO nodes AS n " + r.newNode() + " ON CONFLICT (uuid) DO UPDATE " +
				"SET name = CASE excluded.name WHEN '' THEN n.name ELSE excluded.name END RETURNING id, name"
		}
		err = r.s.pool.QueryRow(ctx, text, [16]byte(id), name).Scan(&row.Number, &row.Name)
	}
	if errors.Is(err, pgx.ErrNoRows) {
		err = errForgotten // the row was removed between the two statements
	}
	return row, err
}

// newNode returns the columns and values of a new node. Its batch may fail, so it starts with an empty
// lifetime: without one, it would cause a rebuild.
func (r registry) newNode() string {
	if r.s.hasLifetimes {
		return fmt.Sprintf("(uuid, name, first_filed) VALUES($1, $2, %d)", int64(math.MaxInt64))
	}
	return "(uuid, name) VALUES($1, $2)"
}

func (r registry) Source(ctx context.Context, s tables.Source) (int64, error) {
	return r.number(ctx, "sources(node, run, name)", "node = $1 AND run = $2 AND name = $3", s.Node, s.Run, s.Name)
}

func (r registry) Group(ctx context.Context, name string) (int64, error) {
	return r.number(ctx, "groups(name)", "name = $1", name)
}

// number returns the ID of a row, and adds the row if it does not exist.
func (r registry) number(ctx context.Context, table, where string, args ...any) (id int64, err error) {
	name, _, _ := strings.Cut(table, "(")
	find := "SELECT id FROM " + name + " WHERE " + where
	insert := "INSERT INTO " + table + " VALUES(" + []string{1: "$1", 3: "$1, $2, $3"}[len(args)] + ") ON CONFLICT DO NOTHING RETURNING id"
	// Look again after the INSERT, because another process may have added the row first.
	for _, text := range []string{find, insert, find} {
		if err = r.s.pool.QueryRow(ctx, text, args...).Scan(&id); !errors.Is(err, pgx.ErrNoRows) {
			break
		}
	}
	if breaksReference(err) {
		err = errForgotten // its node was removed meanwhile
	}
	return id, err
}

// breaksReference reports whether err is a foreign key violation.
func breaksReference(err error) bool {
	var e *pgconn.PgError
	return errors.As(err, &e) && e.Code == "23503"
}
