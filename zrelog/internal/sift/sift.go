// Package sift applies a text search to the results of a log store.
package sift

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/logsearch"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// minBatch is the minimum number of records to read at once when some will be skipped.
const minBatch = 1000

// A Source returns a page of candidates.
type Source func(context.Context, *store.Filter) (store.Page, error)

// Query reads the candidates for f from source until it has a page of records that s selects, and that
// f.Not does not exclude. It checks f.Timeout after each batch of candidates.
func Query(ctx context.Context, f store.Filter, s logsearch.Search, source Source) (store.Page, error) {
	not := logsearch.New("", f.Not)
	if s.IsZero() && not.IsZero() {
		return source(ctx, &f)
	}
	limit := f.Most()
	began := time.Now()
	var page store.Page
	for {
		batch, err := source(ctx, &f)
		if err != nil {
			return store.Page{}, err
		}
		for _, e := range batch.Entries {
			if err := ctx.Err(); err != nil { // A search with many conditions is slow on long lines.
				return store.Page{}, err
			}
			if !s.Matches(e.Text, e.Attrs) || !not.Matches(e.Text, e.Attrs) {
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
		last := &batch.Entries[len(batch.Entries)-1]
		if f.Timeout > 0 && time.Since(began) >= f.Timeout {
			page.More = true
			page.Stop = &store.Stop{Place: last.Place, Time: time.Unix(0, store.Filed(&last.Record))}
			return page, nil
		}
		f.After = last.Place
		f.Limit = max(limit, minBatch)
	}
}
