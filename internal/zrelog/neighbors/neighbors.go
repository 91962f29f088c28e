// Package neighbors is part of zrelog: it reads the records around the matches of a search.
package neighbors

import (
	"context"
	"slices"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// maxReadAhead limits the records that a Reader reads in advance, so that frequent matches share a query.
const maxReadAhead = 1000

// WithoutStatus lists all events except Status, which makes up most of an idle mesh's log.
var WithoutStatus = func() (all []zrelog.Event) {
	for e := zrelog.Text; e < zrelog.Status; e++ {
		all = append(all, e)
	}
	return append(all, zrelog.Heard)
}()

// A Reader selects the same records as the context on the live page.
type Reader struct {
	store   store.Store
	count   int
	events  []zrelog.Event
	windows map[reporter]*window
}

// A reporter is all runs with a name, or else one node.
type reporter struct {
	name string
	node zre.ID
}

// A window has consecutive records of a reporter.
type window struct {
	entries  []store.Entry
	isAtEnd  bool         // no records follow
	matches  int          // so far
	returned store.Cursor // the last record that Around has returned
}

// NewReader returns a Reader for count records on each side of the matches of a search for events. The count
// must be from 1 to store.MaxLimit, and the caller must watch the pages of s for damage.
func NewReader(s store.Store, count int, events []zrelog.Event) *Reader {
	r := &Reader{store: s, count: count, events: WithoutStatus, windows: map[reporter]*window{}}
	if slices.Contains(events, zrelog.Status) {
		r.events = nil
	} else if slices.Equal(events, []zrelog.Event{zrelog.Text}) {
		r.events = events
	}
	return r
}

// Around returns a match and its neighbors in any order, except for those that it has already returned. Matches
// must be passed oldest first.
func (r *Reader) Around(ctx context.Context, match *store.Entry) (around []store.Entry, _ error) {
	who, f := reporter{name: match.Name}, store.Filter{NodeNames: []string{match.Name}}
	if match.Name == "" || match.Node.IsZero() {
		who = reporter{node: match.Node}
		f = store.Filter{Nodes: []zre.ID{match.Node}}
	}
	if r.windows[who] == nil {
		r.windows[who] = new(window)
	}
	w := r.windows[who]
	var own []store.Entry // the match, if it is among the records of a window
	if r.events == nil || slices.Contains(r.events, match.Event) {
		own = append(own, *match)
	}
	at, isKnown := slices.BinarySearchFunc(w.entries, match.Place, func(e store.Entry, place store.Cursor) int { return e.Place.Compare(place) })
	if !isKnown && own != nil || len(w.entries) < at+len(own)+r.count && !w.isAtEnd {
		f.Events = r.events
		f.After = match.Place
		f.Limit = r.count
		older, err := r.store.Query(ctx, f)
		if err != nil {
			return nil, err
		}
		f.Oldest = true
		f.Limit = min(r.count+min(w.matches, maxReadAhead), store.MaxLimit)
		newer, err := r.store.Query(ctx, f)
		if err != nil {
			return nil, err
		}
		slices.Reverse(older.Entries)
		w.entries = slices.Concat(older.Entries, own, newer.Entries)
		w.isAtEnd = !newer.More
		at = len(older.Entries)
	}
	for _, e := range w.entries[max(at-r.count, 0):min(at+len(own)+r.count, len(w.entries))] {
		if e.Place.Compare(w.returned) > 0 {
			around = append(around, e)
			w.returned = e.Place
		}
	}
	if own == nil {
		around = append(around, *match)
	}
	w.matches++
	return around, nil
}
