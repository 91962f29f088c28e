package filemq_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var errFrail = errors.New("no space left on device")

// faultyStore is a store with faults: each operation fails a given number of times.
type faultyStore struct {
	*memstore.Store
	mu   sync.Mutex
	left map[string]int // number of failures left for each operation
}

func newFrail(left map[string]int) *faultyStore { return &faultyStore{Store: store(), left: left} }

func (f *faultyStore) fails(op string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.left[op]--; f.left[op] >= 0 {
		return fmt.Errorf("%s: %w", op, errFrail)
	}
	return nil
}

func (f *faultyStore) Snapshot(ctx context.Context) (filemq.State, error) {
	if err := f.fails("snapshot"); err != nil {
		return filemq.State{}, err
	}
	return f.Store.Snapshot(ctx)
}

func (f *faultyStore) Changes(ctx context.Context, after filemq.Revision) (filemq.State, error) {
	if f.fails("changes") != nil {
		return filemq.State{}, filemq.ErrRevision
	}
	return f.Store.Changes(ctx, after)
}

func (f *faultyStore) Open(ctx context.Context, path string) (filemq.Content, error) {
	if err := f.fails("open"); err != nil {
		return nil, err
	}
	c, err := f.Store.Open(ctx, path)
	return &frailContent{c, f}, err
}

func (f *faultyStore) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	if err := f.fails("create"); err != nil {
		return nil, err
	}
	if want.Path == "never" {
		return nil, fmt.Errorf("%w: this system doesn't allow such names", engine.ErrName)
	}
	p, err := f.Store.Create(ctx, want)
	return &frailPartial{p, f}, err
}

func (f *faultyStore) Delete(ctx context.Context, path string, at time.Time) error {
	if err := f.fails("delete"); err != nil {
		return err
	}
	return f.Store.Delete(ctx, path, at)
}

type frailContent struct {
	filemq.Content
	f *faultyStore
}

func (c *frailContent) ReadAt(p []byte, off int64) (int, error) {
	if err := c.f.fails("read"); err != nil {
		return 0, err
	}
	n, err := c.Content.ReadAt(p, off)
	if n > 0 && c.f.fails("lie") != nil {
		p[0]++
	}
	return n, err
}

type frailPartial struct {
	filemq.Partial
	f *faultyStore
}

func (p *frailPartial) WriteAt(b []byte, off int64) (int, error) {
	if off > 0 {
		if err := p.f.fails("write"); err != nil {
			return 0, err
		}
	}
	return p.Partial.WriteAt(b, off)
}

func (p *frailPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	if err := p.f.fails("commit"); err != nil {
		return filemq.Entry{}, err
	}
	return p.Partial.Commit(ctx, is)
}

// Every failure of an inbox is reported, and the file is sent again.
func TestInboxThatFails(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, op := range []string{"create", "write", "commit", "snapshot"} {
		t.Run(op, func(t *testing.T) {
			t.Parallel()
			source, inbox := store(), newFrail(map[string]int{op: 1})
			put(t, source, "large", random(2_500_000))
			put(t, source, "small", random(10))
			s, _ := serve(t, source, "127.0.0.1:0", nil)
			_, w := connect(t, s.Addr().String(), inbox, nil)
			ev := w.until("failure", func(ev *filemq.Event) bool { return ev.Kind == filemq.Failed })
			if !strings.Contains(ev.Reason, op+": no space left on device") || !errors.Is(ev.Err, errFrail) {
				t.Errorf("%+v", ev)
			}
			w.same(inbox.Store, source)
		})
	}
}

// A file that a source can't read, or reads wrongly, is delivered once it can be read.
func TestSourceThatFails(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, op := range []string{"open", "read", "lie", "snapshot", "changes"} {
		t.Run(op, func(t *testing.T) {
			t.Parallel()
			source, inbox := newFrail(map[string]int{op: 1}), store()
			put(t, source.Store, "large", random(2_500_000))
			put(t, source.Store, "small", random(10))
			s, _ := serve(t, source, "127.0.0.1:0", nil)
			_, w := connect(t, s.Addr().String(), inbox, nil)
			w.same(inbox, source.Store)
			_ = source.Delete(t.Context(), "small", then)
			w.same(inbox, source.Store)
		})
	}
}

// A file with a name that an inbox can't accept is refused once, and not requested again.
func TestInboxThatRefusesAName(t *testing.T) {
	source, inbox := store(), newFrail(map[string]int{})
	put(t, source, "never", random(2_500_000))
	put(t, source, "small", random(10))
	s, _ := serve(t, source, "127.0.0.1:0", nil)
	c, w := connect(t, s.Addr().String(), inbox, nil)
	ev := w.kind(filemq.Refused, "/photos/never")
	if !strings.Contains(ev.Reason, "such names") || !errors.Is(ev.Err, engine.ErrName) {
		t.Errorf("%+v", ev)
	}
	w.kind(filemq.Delivered, "/photos/small")
	if st := c.Stats(); st.Failed != 0 || st.Delivered != 1 {
		t.Errorf("%+v", st)
	}
}
