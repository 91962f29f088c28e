package store

import (
	"context"
	"iter"
)

// All iterates over all records that match f, fetching them page by page. If f.Limit is not zero,
// it limits the total and may exceed MaxLimit. Records appended during the iteration are included
// if they sort after the current position. The iteration stops after an error.
func All(ctx context.Context, s Store, f Filter) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		left := f.Limit
		for {
			f.Limit = MaxLimit
			if left > 0 {
				f.Limit = min(left, MaxLimit)
			}
			page, err := s.Query(ctx, f)
			if err != nil {
				yield(Entry{}, err)
				return
			}
			for _, e := range page.Entries {
				if !yield(e, nil) {
					return
				}
			}
			if left -= len(page.Entries); !page.More || left == 0 {
				return
			}
			f.After = page.Entries[len(page.Entries)-1].Place
		}
	}
}
