package page

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/logsearch"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// scanStep is how long a search runs before the store must show progress. It is also the longest timeout that a
// request can have, and is well below queryTimeout.
const scanStep = 5 * time.Second

// scan returns the first page for f. Unless f has a Timeout, the page is complete, however long that takes: queryTimeout
// only limits each step. So ctx should have no deadline.
func scan(ctx context.Context, s store.Store, f store.Filter) (all store.Page, err error) {
	mayStop := f.Timeout != 0
	f.Timeout = cmp.Or(f.Timeout, scanStep)
	not := logsearch.New("", f.Not) // A third-party store may ignore it.
	isExcluded := func(e store.Entry) bool { return !not.Matches(e.Text, e.Attrs) }
	for {
		step, cancel := context.WithTimeout(ctx, queryTimeout)
		page, err := s.Query(step, f)
		cancel()
		if err != nil {
			return store.Page{}, err
		}
		if page.More {
			f.After = page.Next()
		}
		all.Entries = append(all.Entries, slices.DeleteFunc(page.Entries, isExcluded)...)
		switch limit := f.Most(); {
		case len(all.Entries) > limit:
			return store.Page{Entries: all.Entries[:limit], More: true}, nil
		case !page.More, page.Stop == nil && len(all.Entries) == limit:
			all.More = page.More
			return all, nil
		case page.Stop != nil && mayStop:
			return store.Page{Entries: all.Entries, More: true, Stop: page.Stop}, nil
		}
	}
}

// timeoutOf parses the timeout of a search. It returns 0 if there is none.
func timeoutOf(r *http.Request) (time.Duration, error) {
	s := r.FormValue("timeout")
	if s == "" {
		return 0, nil
	}
	ms, err := strconv.ParseInt(s, 10, 64)
	if err != nil || ms < 1 || ms > scanStep.Milliseconds() {
		return 0, badRequest{fmt.Errorf("timeout=%.40q: expected 1 to %d milliseconds", s, scanStep.Milliseconds())}
	}
	return time.Duration(ms) * time.Millisecond, nil
}

// stop is how far an interrupted search has looked.
type stop struct {
	Key  string `json:"key"` // continues the search, like the key of an entry
	Time int64  `json:"time"`
}

func stopOf(s *store.Stop) *stop {
	if s == nil {
		return nil
	}
	return &stop{s.Place.String(), s.Time.UnixMilli()}
}

// damage spans the records that a response lacks because they cannot be read.
type damage struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

// damageOf returns nil if all is empty.
func damageOf(all []store.Damage) *damage {
	if len(all) == 0 {
		return nil
	}
	span := &damage{all[0].From.UnixMilli(), all[0].To.UnixMilli()}
	for _, d := range all {
		span.From = min(span.From, d.From.UnixMilli())
		span.To = max(span.To, d.To.UnixMilli())
	}
	return span
}
