package sqlite

import (
	"context"
	"fmt"

	"github.com/zyremesh/go-zyre/zrelog/store"
)

// unusedStep is how many rows one transaction checks for records.
const unusedStep = 500

// deleteSources keeps a run while its node has records, because they may belong to it. It is not split
// into steps, because each would read all arrivals.
const deleteSources = "DELETE FROM sources WHERE id <= (SELECT max(id) FROM sources) - ? AND node NOT IN (SELECT node FROM arrivals)"

// unusedRows lists the other tables whose rows are needed only while records refer to them.
var unusedRows = []struct{ table, unused string }{
	{"nodes", "mentions <= 0 AND NOT EXISTS (SELECT 1 FROM sources s WHERE s.node = nodes.id)"},
	{"groups", "mentions <= 0"},
}

// pruneUnused deletes unreferenced rows, except the newest of each table, so that a peer cannot
// fill the disk with invented node names.
func (s *Store) pruneUnused(ctx context.Context) error {
	if err := s.write(ctx, func(ctx context.Context, w *writer) error {
		w.ids.Forget()
		return w.exec(ctx, deleteSources, store.MaxIdle)
	}); err != nil {
		return err
	}
	for _, t := range unusedRows {
		last := int64(0)
		for more := true; more; {
			from := last
			if err := s.write(ctx, func(ctx context.Context, w *writer) error {
				if more = w.layout.rows == ""; !more { // The log was moved, and one whose rows are not counted took its place.
					return nil
				}
				err := w.conn.QueryRowContext(ctx, fmt.Sprintf("SELECT coalesce(max(id), 0), count(*) = %d FROM (SELECT id FROM %s "+
					"WHERE id > ? AND id <= (SELECT max(id) FROM %s) - %d ORDER BY id LIMIT %[1]d)", unusedStep, t.table, t.table, store.MaxIdle), from).Scan(&last, &more)
				if err != nil || last == 0 {
					return err
				}
				w.ids.Forget()
				_, err = w.conn.ExecContext(ctx, fmt.Sprintf("DELETE FROM %s WHERE id > ? AND id <= ? AND %s", t.table, t.unused), from, last)
				return err
			}); err != nil {
				return err
			}
		}
	}
	return nil
}
