package sqlite

import (
	"context"
	"database/sql"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// Counts implements store.Store.
func (s *Store) Counts(ctx context.Context, since, until time.Time, steps int) ([]store.Bin, error) {
	s.reading.RLock()
	defer s.reading.RUnlock()
	if err := store.CheckSteps(since, until, steps); err != nil {
		return nil, err
	}
	first, last := keys(&store.Filter{Since: since, Until: until})
	counting := tables.Counting{
		Minutes: "SELECT minute, event, sum(records), sum(lost) FROM minutes WHERE minute BETWEEN ? AND ? GROUP BY 1, 2",
		Records: "SELECT min((filed - ?1) / ?2, ?3), event, count(*), sum(CASE WHEN event = ?5 THEN coalesce(attrs ->> 'lost', 0) ELSE 0 END) " +
			"FROM records WHERE key BETWEEN ?6 AND ?7 AND filed >= ?1 AND filed < ?4 GROUP BY 1, 2",
		More: []any{zrelog.Gap, first, last},
	}
	var bins []store.Bin
	err := s.readTx(ctx, func(tx *sql.Tx) (err error) {
		bins, err = tables.Counts(ctx, reader{tx}, counting, since, until, steps)
		return err
	})
	return bins, s.wrapError(err)
}
