package sqlite

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// Counts implements store.Store. If some of the records are damaged, it uses the per-minute totals.
func (s *Store) Counts(ctx context.Context, since, until time.Time, steps int) (bins []store.Bin, err error) {
	if err := store.CheckSteps(since, until, steps); err != nil {
		return nil, err
	}
	err = s.view(ctx, func(v view) error {
		const selectMinutes = "SELECT minute, event, sum(records), sum(lost) FROM minutes WHERE minute BETWEEN ? AND ? GROUP BY 1, 2"
		var isEnough bool
		bins, isEnough, err = tables.Estimate(ctx, v, selectMinutes, since, until, steps)
		if err != nil || isEnough {
			return err
		}
		exact, isComplete, err := v.count(ctx, since, until, steps)
		if isComplete {
			bins = exact
		}
		return err
	})
	return bins, err
}

// count counts the records themselves.
func (v view) count(ctx context.Context, since, until time.Time, steps int) (bins []store.Bin, isComplete bool, err error) {
	c := everything()
	c.since = nanos(since)
	c.until = nanos(until) - 1
	step := int64(until.Sub(since)) / int64(steps)
	bins = make([]store.Bin, steps)
	damaged, err := v.each(ctx, c, func(r *block.Record) {
		bin := &bins[min((r.Filed()-c.since)/step, int64(steps-1))]
		bin.Add(r.Event, 1)
		if r.Event == zrelog.Gap {
			attrs, _ := r.Attrs() // They are valid in a block.
			bin.Lost += store.Lost(&zrelog.Record{Event: r.Event, Attrs: attrs})
		}
	})
	return bins, len(damaged) == 0, err
}
