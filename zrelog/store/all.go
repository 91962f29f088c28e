package store

import (
	"context"
	"iter"
)

// All iterates over all records that match f, fetching them page by page. If f.Limit is not zero,
// it limits the total and may exceed MaxLimit. Records appended during the iteration are included
// if they sort after the current position. The iteration stops after an error. If it has skipped damaged
// records, it yields all others first, and then a DamageError.
func All(ctx context.Context, s Store, f Filter) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		left := f.Limit
		var damaged DamageError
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
			damaged.Add(page.Damaged)
			isAtLimit := left > 0 && len(page.Entries) == left
			if !page.More || isAtLimit {
				break
			}
			left -= len(page.Entries)
			f.After = page.Next()
		}
		if len(damaged) > 0 {
			yield(Entry{}, damaged)
		}
	}
}
