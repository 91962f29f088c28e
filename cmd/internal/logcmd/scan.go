package logcmd

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/neighbors"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// printInterval is about how long a search holds back the records that it has found.
const printInterval = 500 * time.Millisecond

// A pageFunc receives the next records of a search, which may be none. An error ends the search.
type pageFunc func([]store.Entry) error

// scanFirst passes the first limit records that match f to see, and reports whether there are more.
func scanFirst(ctx context.Context, s store.Store, f store.Filter, limit int, see pageFunc) (more bool, err error) {
	f.Timeout = printInterval
	for {
		f.Limit = min(max(limit, 1), store.MaxLimit)
		page, err := s.Query(ctx, f)
		if err != nil {
			return false, err
		}
		if len(page.Entries) > limit {
			return true, nil
		}
		if err := see(page.Entries); err != nil {
			return false, err
		}
		limit -= len(page.Entries)
		// After a timeout, More does not mean that another record matches.
		if !page.More || limit == 0 && page.Stop == nil {
			return page.More, nil
		}
		f.After = page.Next()
	}
}

// scanLast passes the last limit records that match f to see, oldest first, and reports whether there are older ones.
func scanLast(ctx context.Context, s store.Store, f store.Filter, limit int, see pageFunc) (more bool, err error) {
	var oldest []store.Entry // at most store.MaxLimit, newest first
	var found int
	var newest int64
	f.Oldest = false
	more, err = scanFirst(ctx, s, f, limit, func(entries []store.Entry) error {
		for i := range entries {
			newest = max(newest, store.Filed(&entries[i].Record))
		}
		found += len(entries)
		oldest = append(oldest, entries...)
		oldest = slices.Delete(oldest, 0, max(len(oldest)-store.MaxLimit, 0))
		return nil
	})
	if err != nil {
		return false, err
	}
	slices.Reverse(oldest)
	if err := see(oldest); err != nil || found == len(oldest) {
		return more, err
	}
	// The others did not fit in memory, so read them again.
	f.Oldest = true
	f.After = oldest[len(oldest)-1].Place
	f.Until = time.Unix(0, newest+1)
	_, err = scanFirst(ctx, s, f, found-len(oldest), see)
	return more, err
}

// A scanFunc is scanFirst or scanLast.
type scanFunc func(ctx context.Context, s store.Store, f store.Filter, limit int, see pageFunc) (more bool, err error)

// maxSorted is how many records withContext holds back, because those before a match may precede other nodes' matches.
const maxSorted = 100_000

// withContext adds the count records of the same node before and after each match of scan.
func withContext(scan scanFunc, count int) scanFunc {
	return func(ctx context.Context, s store.Store, f store.Filter, limit int, see pageFunc) (more bool, err error) {
		reader := neighbors.NewReader(s, count, f.Events)
		held := map[store.Cursor]store.Entry{} // A node that was renamed has neighbors under both names.
		flush := func() error {
			defer clear(held)
			return see(slices.SortedFunc(maps.Values(held), func(a, b store.Entry) int { return a.Place.Compare(b.Place) }))
		}
		more, err = scan(ctx, s, f, limit, func(matches []store.Entry) error {
			for i := range matches {
				around, err := reader.Around(ctx, &matches[i])
				for _, e := range around {
					held[e.Place] = e
				}
				if err == nil && len(held) >= maxSorted {
					err = flush()
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
		if len(held) > 0 {
			err = cmp.Or(err, flush())
		}
		return more, err
	}
}
