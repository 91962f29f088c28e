// Package slowlog simulates a log store whose searches time out, or that has damaged records.
package slowlog

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zrelog/store"
)

// Store is a view of a log. Its fields must not change during a query.
type Store struct {
	store.Store
	// Step is how many records a query examines before its timeout interrupts it. Zero means all.
	Step int
	// Damaged is reported by every query whose time range it overlaps.
	Damaged []store.Damage
	// Before is called at the start of each query, unless it is nil. It may change the filter, or fail the query.
	Before func(context.Context, *store.Filter) error
}

// Query implements store.Store.
func (s *Store) Query(ctx context.Context, f store.Filter) (store.Page, error) {
	if s.Before != nil {
		if err := s.Before(ctx, &f); err != nil {
			return store.Page{}, err
		}
	}
	isTimed := f.Timeout != 0 && s.Step != 0
	f.Timeout = 0 // Real time must not affect a test.
	page, err := s.Store.Query(ctx, f)
	for _, d := range s.Damaged {
		if !d.To.Before(f.Since) && (f.Until.IsZero() || d.From.Before(f.Until)) {
			page.Damaged = append(page.Damaged, d)
		}
	}
	if err != nil || !isTimed {
		return page, err
	}
	examined, err := s.Store.Query(ctx, store.Filter{Since: f.Since, Until: f.Until, Oldest: f.Oldest, After: f.After, Limit: s.Step})
	if err != nil || !examined.More {
		return page, err
	}
	last := examined.Entries[len(examined.Entries)-1]
	page.Entries = slices.DeleteFunc(page.Entries, func(e store.Entry) bool {
		order := cmp.Or(cmp.Compare(e.Place.At, last.Place.At), cmp.Compare(e.Place.Seq, last.Place.Seq))
		return order != 0 && f.Oldest == (order > 0)
	})
	if len(page.Entries) < f.Most() || !page.More {
		page.More = true
		page.Stop = &store.Stop{Place: last.Place, Time: time.Unix(0, store.Filed(&last.Record))}
	}
	return page, nil
}
