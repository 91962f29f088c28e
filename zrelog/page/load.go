package page

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/pause"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/story"
)

// These limit how many records of each kind a period loads.
const (
	maxChanges = 200_000
	maxLines   = 20_000
	maxStatus  = 20_000
	maxPauses  = 2000
)

// load reads a period from the store. If until is zero or in the future, the period follows the present.
func (h *history) load(ctx context.Context, from, until time.Time) (*period, error) {
	s := h.opt.Store
	p := &period{from: from, loadedAt: h.opt.Now(), self: h.self, loaded: map[recordID]bool{}}
	if until.Before(p.loadedAt) {
		p.until = until
	}
	changes, err := p.readChanges(ctx, s)
	if err != nil {
		return nil, err
	}
	if changes, err = p.withoutEnded(ctx, s, changes); err != nil {
		return nil, err
	}
	snap, err := s.Snapshot(ctx, p.from)
	if err != nil {
		return nil, err
	}
	if err := dropUnconfirmed(ctx, s, &snap); err != nil {
		return nil, err
	}
	dropForgotten(&snap, changes)
	primed := prime(&snap)
	if err := findAddresses(ctx, s, primed, p.from); err != nil {
		return nil, err
	}
	p.primed = len(primed)
	p.story = p.newStory()
	for i := range primed {
		p.story.Add(&primed[i])
	}
	p.begin(p.story)
	p.story.OnDrop(p.noteDropped)
	for i := range changes {
		p.story.Add(&changes[i])
	}
	p.changes = slices.Concat(primed, slices.DeleteFunc(changes, func(c story.Change) bool { return !kept(&c) }))
	return p, nil
}

// A run identifies one run of a node.
type run struct {
	node zre.ID
	run  int64
}

// A changeReader collects the changes of a period.
type changeReader struct {
	period   *period
	store    store.Store
	changes  []story.Change
	replayed map[int]int64 // times of arrival, by index in changes
	behind   map[run]int64 // the minimum delay between a record's own time and its arrival
}

// readChanges returns the changes of p, sorted by the collector's clock. If there are too many, it
// returns the latest, and shortens p.
func (p *period) readChanges(ctx context.Context, s store.Store) ([]story.Change, error) {
	r := changeReader{period: p, store: s, replayed: map[int]int64{}, behind: map[run]int64{}}
	until := p.lastFiled()
	events := append([]zrelog.Event{zrelog.Heard, zrelog.Gap}, store.Presences...)
	cut, err := r.read(ctx, store.Filter{Since: p.from, Until: until, Limit: maxChanges, Events: events})
	if err != nil {
		return nil, err
	}
	if p.isCut = cut != 0; p.isCut {
		p.eventsFrom = min(cut, p.loadedAt.Add(-time.Minute).UnixNano()) // The present always belongs to it.
		p.from = time.Unix(0, p.eventsFrom)
	}
	cut, err = r.read(ctx, store.Filter{Since: p.from, Until: until, Limit: maxLines, Events: []zrelog.Event{zrelog.Text}})
	if err != nil {
		return nil, err
	}
	p.linesFrom = max(cut, p.eventsFrom)
	status := []zrelog.Event{zrelog.Status}
	for _, f := range []store.Filter{
		{Since: p.from, Until: until, Limit: maxStatus, Events: status},
		{Since: p.from, Until: until, Limit: maxPauses, Events: status, Text: pause.Word},
		{Since: until, Limit: 1, Oldest: true, Events: status, Text: pause.Word}, // A pause is recorded at its end.
	} {
		if _, err := r.read(ctx, f); err != nil {
			return nil, err
		}
	}
	return r.sorted(), nil
}

// read adds the records that match f. If it reaches f.Limit, it returns the time of the last one.
func (r *changeReader) read(ctx context.Context, f store.Filter) (cut int64, err error) {
	p := r.period
	left := f.Limit
	for e, err := range store.All(ctx, r.store, f) {
		if err != nil {
			return 0, err
		}
		if left--; left == 0 {
			cut = store.Filed(&e.Record)
		}
		c, ok := story.ChangeOf(&e.Record)
		wantsPause := f.Text != ""
		if !ok || wantsPause != (c.Paused != 0) || c.Paused > p.lastFiled().UnixNano() {
			continue
		}
		if least, ok := r.behind[run{e.Node, e.Run}]; !ok || e.Received-e.Time < least {
			r.behind[run{e.Node, e.Run}] = e.Received - e.Time
		}
		if e.Received > p.loadedAt.Add(-time.Minute).UnixNano() {
			p.loaded[idOf(&e.Record)] = true
		}
		if c.At < e.Received {
			r.replayed[len(r.changes)] = e.Received
		}
		r.changes = append(r.changes, c)
	}
	return cut, nil
}

func (r *changeReader) sorted() []story.Change {
	// A replayed record has only the time of its node's clock, which may be behind.
	for i, received := range r.replayed {
		c := &r.changes[i]
		c.At = min(c.At+max(r.behind[run{c.Node, c.Run}], 0), received)
	}
	// Changes are too large to be moved at each step of sorting.
	order := make([]int, len(r.changes))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(r.changes[a].At, r.changes[b].At), b-a) // They were read newest first.
	})
	sorted := make([]story.Change, len(order))
	for i, from := range order {
		sorted[i] = r.changes[from]
	}
	return sorted
}
