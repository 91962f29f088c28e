package logsearch

import (
	"context"
	"slices"

	"github.com/zyremesh/go-zyre/zrelog/store"
)

// minBatch is the minimum number of records to read at once when some will be skipped.
const minBatch = 1000

// A Source returns a page of candidates.
type Source func(context.Context, *store.Filter) (store.Page, error)

// Query returns the page that f selects, from an index that only looks up the words of f.Text.
func Query(ctx context.Context, f store.Filter, index Source) (store.Page, error) {
	isLookedUp := func(c condition) bool { return c.key == "" && len(c.phrase) < 2 }
	return Search{wanted: slices.DeleteFunc(parse(f.Text), isLookedUp)}.page(ctx, f, index)
}

// Excluding returns a view of s whose Query leaves out the records that match any of not. The error matches
// store.ErrFilter.
func Excluding(s store.Store, not []string) (store.Store, error) {
	search, err := New("", not)
	if search.IsZero() {
		return s, err
	}
	return view{s, search}, nil
}

// IsExcluding reports whether s is a view that leaves out records.
func IsExcluding(s store.Store) bool {
	_, ok := s.(view)
	return ok
}

type view struct {
	store.Store
	search Search
}

// Query implements store.Store.
func (v view) Query(ctx context.Context, f store.Filter) (store.Page, error) {
	return v.search.page(ctx, f, func(ctx context.Context, f *store.Filter) (store.Page, error) { return v.Store.Query(ctx, *f) })
}

// page reads from source until it has a page of records that s selects.
func (s Search) page(ctx context.Context, f store.Filter, source Source) (store.Page, error) {
	if s.IsZero() {
		return source(ctx, &f)
	}
	limit := f.Most()
	var page store.Page
	for {
		batch, err := source(ctx, &f)
		if err != nil {
			return store.Page{}, err
		}
		for _, e := range batch.Entries {
			if !s.Matches(&e.Record) {
				continue
			}
			if len(page.Entries) == limit {
				page.More = true
				return page, nil
			}
			page.Entries = append(page.Entries, e)
		}
		if !batch.More {
			return page, nil
		}
		f.After = batch.Entries[len(batch.Entries)-1].Place
		f.Limit = max(limit, minBatch)
	}
}
