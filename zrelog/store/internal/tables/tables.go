// Package tables is part of zrelog: it contains the logic that the SQL stores share. Each store
// supplies its own statements, transactions and locks. The package imports no database driver.
package tables

import (
	"context"

	"github.com/zyremesh/go-zyre/zre"
)

// A Row is one row of the result of a query.
type Row interface{ Scan(to ...any) error }

// A Reader runs queries in a database or in a transaction.
type Reader interface {
	// Each calls the function see for every row of a query.
	Each(ctx context.Context, text string, args []any, see func(Row) error) error
	// ID returns the argument of Scan that reads a column into id. NULL is the zero ID.
	ID(id *zre.ID) any
	// Value returns id as the argument of a query.
	Value(id zre.ID) any
}

// Collect reads all rows of a query, scanning each into the destinations that columns returns.
func Collect[T any](ctx context.Context, db Reader, columns func(*T) []any, text string, args ...any) (all []T, err error) {
	err = db.Each(ctx, text, args, func(row Row) error {
		var v T
		err := row.Scan(columns(&v)...)
		all = append(all, v)
		return err
	})
	return all, err
}

// List returns a column of numbers.
func List(ctx context.Context, db Reader, text string, args ...any) ([]int64, error) {
	return Collect(ctx, db, func(n *int64) []any { return []any{n} }, text, args...)
}
