package sqlite

import (
	"context"
	"log/slog"
	"strings"

	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// hasLifetimes reports whether tables.AddLifetimes has been applied.
func hasLifetimes(ctx context.Context, q queryer) (has bool, err error) {
	err = q.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM pragma_table_info('nodes') WHERE name = 'first_filed')").Scan(&has)
	return has, err
}

// addLifetimes adds the lifetimes of nodes to a log of version 3, or brings them up to date. Version 4 always has them.
func (w *writer) addLifetimes(ctx context.Context, log *slog.Logger) error {
	has, err := hasLifetimes(ctx, w.conn)
	if err == nil && !has {
		err = w.alter(ctx, lifetimeColumns)
	}
	if err != nil {
		return err
	}
	return tables.RebuildLifetimes(ctx, reader{w.conn}, w.exec, log)
}

var lifetimeColumns = tables.AddLifetimes + strings.Join(tables.NameIndexes, ";") + ";"

// prepareLifetimes calls addLifetimes, but only once for each file. They only make reading faster, so a full disk
// must not stop the collector.
func (s *Store) prepareLifetimes(ctx context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.w
	if w == nil || w.conn == nil || w.hasTriedLifetimes {
		return
	}
	err := writeTx(context.WithoutCancel(ctx), w.conn, func() error {
		if err := w.updateLayout(ctx); err != nil || w.layout.hasBlocks {
			return err
		}
		return w.addLifetimes(ctx, s.opt.Logger)
	})
	// That was the last large sort. Later statements must work even if the temporary directory is full or read-only.
	_, _ = w.conn.ExecContext(context.WithoutCancel(ctx), "PRAGMA temp_store = MEMORY") // Most do not need it.
	w.hasLifetimes = err == nil
	w.hasTriedLifetimes = err == nil || ctx.Err() == nil
	if err != nil && ctx.Err() == nil {
		s.opt.Logger.Warn("cannot index the log, so the live page may be slow until the collector is restarted", "err", s.wrapError(err))
	}
}
