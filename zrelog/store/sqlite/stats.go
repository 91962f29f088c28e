package sqlite

import (
	"context"
	"database/sql"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// Stats implements store.Store. It reads the per-minute totals, not the records themselves.
func (s *Store) Stats(ctx context.Context) (store.Stats, error) {
	s.reading.RLock()
	defer s.reading.RUnlock()
	st := tables.NewStats()
	err := s.readTx(ctx, func(tx *sql.Tx) error {
		if err := readExtent(ctx, tx, &st); err != nil {
			return err
		}
		return tables.AddStats(ctx, reader{tx}, &st, "SELECT n.uuid, m.level, m.event, sum(m.records), sum(m.lost), 0 "+
			"FROM minutes m JOIN nodes n ON n.id = m.node GROUP BY m.node, m.level, m.event")
	})
	return st, s.wrapError(err)
}

// Totals provides the result of store.Totals.
func (s *Store) Totals(ctx context.Context) (st store.Stats, err error) {
	s.reading.RLock()
	defer s.reading.RUnlock()
	err = s.readTx(ctx, func(tx *sql.Tx) (err error) {
		st.Records, err = tables.CountRecords(ctx, reader{tx})
		if err != nil {
			return err
		}
		return readExtent(ctx, tx, &st)
	})
	return st, s.wrapError(err)
}

// readExtent sets Bytes, Oldest and Newest.
func readExtent(ctx context.Context, tx *sql.Tx, st *store.Stats) error {
	var err error
	st.Bytes, err = sizeOf(ctx, tx)
	if err != nil {
		return err
	}
	for _, end := range []struct {
		at   *time.Time
		text string
	}{
		{&st.Oldest, "SELECT filed FROM records ORDER BY key LIMIT 1"},
		{&st.Newest, "SELECT filed FROM records ORDER BY key DESC LIMIT 1"},
	} {
		if err := (reader{tx}).Each(ctx, end.text, nil, func(row tables.Row) error {
			var ns int64
			err := row.Scan(&ns)
			*end.at = time.Unix(0, ns).UTC()
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

// queryer is a connection, or a transaction on one.
type queryer interface {
	QueryContext(ctx context.Context, text string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, text string, args ...any) *sql.Row
}

// sizeOf returns the size of the database without its free pages.
func sizeOf(ctx context.Context, q queryer) (bytes int64, err error) {
	err = q.QueryRowContext(ctx, "SELECT ((SELECT page_count FROM pragma_page_count) - (SELECT freelist_count FROM pragma_freelist_count)) "+
		"* (SELECT page_size FROM pragma_page_size)").Scan(&bytes)
	return bytes, err
}

// readTx runs work in a transaction with a consistent snapshot.
func (s *Store) readTx(ctx context.Context, work func(tx *sql.Tx) error) error {
	tx, err := s.read.BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // it has changed nothing
	return work(tx)
}

// reader implements tables.Reader.
type reader struct{ queryer }

func (reader) ID(id *zre.ID) any { return (*idColumn)(id) }

func (reader) Value(id zre.ID) any { return id[:] }

// idColumn scans a BLOB or NULL.
type idColumn zre.ID

func (c *idColumn) Scan(value any) error {
	blob, _ := value.([]byte)
	copy(c[:], blob)
	return nil
}

func (r reader) Each(ctx context.Context, text string, args []any, see func(tables.Row) error) error {
	rows, err := r.QueryContext(ctx, text, args...)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		if err := see(rows); err != nil {
			return err
		}
	}
	return rows.Err()
}

// Last implements store.Store.
func (s *Store) Last(ctx context.Context, node zre.ID, run int64) (seq uint64, err error) {
	s.reading.RLock()
	defer s.reading.RUnlock()
	var last int64
	err = s.read.QueryRowContext(ctx, "SELECT coalesce(max(last), 0) FROM sources WHERE run = ? AND node = (SELECT id FROM nodes WHERE uuid = ?)",
		run, node[:]).Scan(&last)
	return uint64(last), s.wrapError(err)
}

// Nodes implements store.Store.
func (s *Store) Nodes(ctx context.Context) ([]store.Node, error) {
	s.reading.RLock()
	defer s.reading.RUnlock()
	condition := "uuid <> zeroblob(16)"
	switch has, err := hasLifetimes(ctx, s.read); {
	case err != nil:
		return nil, s.wrapError(err)
	case has:
		condition += " AND NOT (" + hasOnlyPosition + ")"
	}
	nodes, err := tables.Nodes(ctx, reader{s.read}, condition)
	return nodes, s.wrapError(err)
}
