package postgres

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// isPresence is the condition of the index records_presences.
const isPresence = "event IN (1,2,3,4,7,8,9)"

// hasLifetimes reports whether tables.AddLifetimes has been applied.
func hasLifetimes(ctx context.Context, tx pgx.Tx) (has bool, err error) {
	err = tx.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'nodes'::regclass AND attname = 'first_filed')").Scan(&has)
	return has, err
}

// prepareLifetimes adds the lifetimes of nodes to the log, or brings them up to date. A user who does
// not own the tables, or a full database, can do without them.
func (s *Store) prepareLifetimes(ctx context.Context, log *slog.Logger) error {
	err := s.addLifetimes(ctx)
	if err == nil {
		err = s.exclusively(ctx, func(tx pgx.Tx) error {
			var updates pipeline
			if err := tables.RebuildLifetimes(ctx, reader{tx}, updates.exec, log); err != nil {
				return err
			}
			return updates.send(ctx, tx)
		})
	}
	s.hasLifetimes = err == nil
	if cause := s.wrapError(err); errors.Is(cause, store.ErrReadOnly) || errors.Is(cause, store.ErrFull) {
		log.Warn("cannot index the log, so the live page will be slow: start a collector once as the owner of its tables, with free disk space", "err", err)
		return nil
	}
	return err
}

// addLifetimes adds the indexes, and then the columns that show that it has finished. Each transaction
// locks one table, so that it cannot deadlock with other programs.
func (s *Store) addLifetimes(ctx context.Context) error {
	const presences = "CREATE INDEX IF NOT EXISTS records_presences ON records(node, peer) WHERE " + isPresence
	for _, text := range slices.Concat(tables.NameIndexes, []string{presences, tables.AddLifetimes}) {
		var has bool
		err := s.exclusively(ctx, func(tx pgx.Tx) (err error) {
			if has, err = hasLifetimes(ctx, tx); err == nil && !has {
				_, err = tx.Exec(ctx, text)
			}
			return err
		})
		if has || err != nil {
			return err
		}
	}
	return nil
}
