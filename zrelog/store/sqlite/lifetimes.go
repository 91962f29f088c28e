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

// prepareLifetimes adds the lifetimes of nodes to the file, or brings them up to date.
func (s *Store) prepareLifetimes(ctx context.Context) error {
	// It can take long, so it stays cancelable.
	return s.write(ctx, func(_ context.Context, w *writer) error { return w.prepareLifetimes(ctx, s.opt.Logger) })
}

func (w *writer) prepareLifetimes(ctx context.Context, log *slog.Logger) error {
	if w.hasLifetimes {
		return nil
	}
	has, err := hasLifetimes(ctx, w.conn)
	if err == nil && !has {
		_, err = w.conn.ExecContext(ctx, tables.AddLifetimes+strings.Join(tables.NameIndexes, ";"))
	}
	if err == nil {
		err = tables.RebuildLifetimes(ctx, reader{w.conn}, w.exec, log)
	}
	w.hasLifetimes = err == nil
	return err
}
