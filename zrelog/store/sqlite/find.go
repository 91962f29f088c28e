package sqlite

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
)

// A hit is a record that matches, and where it is stored.
type hit struct {
	block.Record

	from *part
}

// found is the result of find.
type found struct {
	hits []*hit
	more bool         // there are further hits, or stop is set
	stop store.Cursor // as in scan, but only if there are too few hits before it
	// damaged contains the blocks that cannot be read, and begin before the next page.
	damaged []*part
}

// next returns the place after which the next page starts, if there is one.
func (f *found) next() store.Cursor {
	if !f.stop.IsZero() || !f.more {
		return f.stop
	}
	return f.hits[len(f.hits)-1].Place
}

// find returns the first records that meet c. It stops after about timeout, unless that is zero.
func (v view) find(ctx context.Context, c criteria, limit int, timeout time.Duration) (found, error) {
	first := &firstHits{order: &c, limit: limit + 1}
	s := scan{criteria: c, results: first}
	if timeout != 0 {
		s.deadline = time.Now().Add(timeout)
	}
	if err := s.run(ctx, v); err != nil {
		return found{}, err
	}
	f := found{hits: first.hits}
	if !s.stop.IsZero() {
		// A part that was not read may have records before the later hits.
		f.hits = slices.DeleteFunc(f.hits, func(h *hit) bool { return c.compare(h.Place, s.stop) > 0 })
	}
	if len(f.hits) > limit {
		f.hits = f.hits[:limit]
		f.more = true
	} else if !s.stop.IsZero() {
		f.stop = s.stop
		f.more = true
	}
	f.damaged = slices.DeleteFunc(s.damaged, func(p *part) bool {
		return f.more && c.compare(c.before(p.Oldest), f.next()) > 0 && c.compare(c.before(p.Newest), f.next()) > 0
	})
	return f, nil
}

// firstHits implements results by keeping the first matches.
type firstHits struct {
	order *criteria
	limit int

	mu   sync.Mutex
	hits []*hit // sorted; guarded by mu
}

func (f *firstHits) end() store.Cursor {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.hits) < f.limit {
		return store.Cursor{}
	}
	return f.hits[f.limit-1].Place
}

func (f *firstHits) add(from *part, matches []*block.Record) {
	slices.SortFunc(matches, func(a, b *block.Record) int { return f.order.compare(a.Place, b.Place) })
	added := make([]*hit, min(len(matches), f.limit))
	for i := range added {
		added[i] = &hit{*matches[i], from}
		added[i].Content = bytes.Clone(added[i].Content)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	// Merging from the end moves nothing if the parts do not overlap.
	old := len(f.hits)
	f.hits = append(f.hits, added...)
	for len(added) > 0 {
		last := added[len(added)-1]
		if old > 0 && f.order.compare(f.hits[old-1].Place, last.Place) > 0 {
			old--
			f.hits[old+len(added)] = f.hits[old]
		} else {
			added = added[:len(added)-1]
			f.hits[old+len(added)] = last
		}
	}
	clear(f.hits[min(len(f.hits), f.limit):])
	f.hits = f.hits[:min(len(f.hits), f.limit)]
}

// eachMatch implements results by calling a function for every match, but never concurrently.
type eachMatch struct {
	mu  sync.Mutex
	see func(*block.Record)
}

func (*eachMatch) end() store.Cursor { return store.Cursor{} }

func (e *eachMatch) add(_ *part, matches []*block.Record) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, r := range matches {
		e.see(r)
	}
}

// each calls see for all records that meet c, in any order, and returns the blocks that cannot be read.
func (v view) each(ctx context.Context, c criteria, see func(*block.Record)) (damaged []*part, err error) {
	s := scan{criteria: c, results: &eachMatch{see: see}}
	err = s.run(ctx, v)
	return s.damaged, err
}
