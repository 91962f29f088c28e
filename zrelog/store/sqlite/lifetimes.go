package sqlite

import (
	"context"
	"strings"

	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// hasLifetimes reports whether tables.AddLifetimes has been applied.
func hasLifetimes(ctx context.Context, q queryer) (has bool, err error) {
	err = q.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM pragma_table_info('nodes') WHERE name = 'first_filed')").Scan(&has)
	return has, err
}

// addLifetimes adds the lifetimes of nodes to a log of version 3, or brings them up to date. Version 4 always has them.
func (w *writer) addLifetimes(ctx context.Context) error {
	has, err := hasLifetimes(ctx, w.conn)
	if err == nil && !has {
		err = w.alter(ctx, lifetimeColumns)
	}
	if err != nil {
		return err
	}
	return tables.RebuildLifetimes(ctx, reader{w.conn}, w.exec, w.log)
}

var lifetimeColumns = tables.AddLifetimes + strings.Join(tables.NameIndexes, ";") + ";"
