package filemq_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
)

// TestSeveralPublishers runs two or three servers, each in a world like that of TestWorld. A
// receiver has a client at each server, and one inbox for all of them. The servers publish files
// of the same names. A name in an inbox belongs to the first publisher that delivers it, as with
// package content. Every delivered file must be one that its owner has published. Once the faults
// have stopped, the inbox must have every published name, with the content of its owner.
//
// The test notices a client that does not request a refused file again although its name
// has become free (Client.repair without a time), and a server that continues a partial
// file of another content (Server.offer).
func TestSeveralPublishers(t *testing.T) {
	t.Parallel()
	for seed, end := seeds(200, 15); seed < end; seed++ {
		m := newMarket(seed)
		for range 40 {
			w := m.worlds[m.worlds[0].rng.IntN(len(m.worlds))]
			w.trouble()
			m.run(time.Duration(w.rng.IntN(2000)) * time.Millisecond)
		}
		for _, w := range m.worlds {
			w.faults = false
			if w.server == nil {
				w.startServer()
			}
		}
		m.run(2 * longestRepair)
		if err := m.verdict(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

// multiWorld has several publishers, each with its own world.
type multiWorld struct {
	worlds    []*world
	receivers []*receiver
}

// receiver is an inbox that several publishers fill.
type receiver struct {
	store  *memstore.Store
	owners map[string]*world // the owner of each name
}

func newMarket(seed uint64) *multiWorld {
	m := &multiWorld{}
	for i := range 2 + seed%2 {
		w := newWorld(seed<<2 + i)
		w.edits, w.faults = true, true
		m.worlds = append(m.worlds, w)
		for j, p := range w.clients {
			if j == len(m.receivers) {
				m.receivers = append(m.receivers, &receiver{memstore.New(memstore.Options{}), map[string]*world{}})
			}
			p.store = &share{m.receivers[j].store, m.receivers[j], w}
		}
	}
	return m
}

// turn is how long one world runs before the others catch up.
const turn = 20 * time.Millisecond

// run lets time pass in all worlds. Idle worlds cost nothing.
func (m *multiWorld) run(d time.Duration) {
	for ; d > 0; d -= turn {
		for _, w := range m.worlds {
			w.run(min(d, turn))
		}
	}
}

func (m *multiWorld) verdict() error {
	for i, r := range m.receivers {
		want := map[string]bool{}
		for n, w := range m.worlds {
			if w.err != nil {
				return fmt.Errorf("publisher %d: %w", n, w.err)
			}
			if i >= len(w.clients) {
				continue
			}
			st, _ := w.source.Snapshot(always)
			for _, e := range st.Entries {
				if !e.Deleted {
					want[e.Path] = true
				}
			}
		}
		for name := range want {
			if r.owners[name] == nil {
				return fmt.Errorf("receiver %d does not have %s", i, name)
			}
		}
		for name, w := range r.owners {
			is, there := r.store.Get(name)
			should, published := w.source.Get(name)
			if !there || !published || string(is) != string(should) {
				return fmt.Errorf("receiver %d has %d bytes of %s (%t), its owner %d (%t)", i, len(is), name, there, len(should), published)
			}
		}
	}
	return nil
}

// share is the part of an inbox that one publisher fills.
type share struct {
	*memstore.Store
	r *receiver
	w *world
}

var errTaken = errors.New("the name is another publisher's")

func (s *share) check(name string) error {
	if owner := s.r.owners[name]; owner != nil && owner != s.w {
		return errTaken
	}
	return nil
}

func (s *share) Snapshot(ctx context.Context) (filemq.State, error) {
	st, err := s.Store.Snapshot(ctx)
	mine := st.Entries[:0]
	for _, e := range st.Entries {
		if s.r.owners[e.Path] == s.w {
			mine = append(mine, e)
		}
	}
	st.Entries = mine
	return st, err
}

func (s *share) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	if err := s.check(want.Path); err != nil {
		return nil, err
	}
	p, err := s.Store.Create(ctx, want)
	if err != nil {
		return nil, err
	}
	return &sharedPartial{p, s}, nil
}

func (s *share) Delete(ctx context.Context, name string, at time.Time) error {
	if err := s.check(name); err != nil {
		return err
	}
	delete(s.r.owners, name)
	return s.Store.Delete(ctx, name, at)
}

// sharedPartial is a file that arrives from one publisher.
type sharedPartial struct {
	filemq.Partial
	s *share
}

func (p *sharedPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	if err := p.s.check(is.Path); err != nil {
		return filemq.Entry{}, errors.Join(err, p.Close())
	}
	e, err := p.Partial.Commit(ctx, is)
	if err == nil {
		p.s.r.owners[is.Path] = p.s.w
	}
	return e, err
}
