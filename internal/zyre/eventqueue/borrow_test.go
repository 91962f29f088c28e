package eventqueue

import (
	"context"
	"errors"
	"iter"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/node"
)

// Events that a loop over Borrow leaves are received next.
func TestBorrowLeavesUnreadEventsQueued(t *testing.T) {
	q := New(1<<20, 1<<30)
	const total = 4*ChunkSize + 7
	q.Put(whispers(0, total, 1))
	next := 0
	for stop := 1; next < total; stop += 5 {
		seen := 0
		for ev, err := range borrowed(t.Context(), q) {
			if err != nil || !isNumbered(ev, next) {
				t.Fatalf("%v %v where event %d was due", ev, err, next)
			}
			next++
			if seen++; seen == stop || next == total {
				break
			}
		}
		if next < total {
			take(t, q, next, 1)
			next++
		}
	}
	if events, bytes := q.Size(); events != 0 || bytes != 0 {
		t.Fatalf("%d events, %d bytes left of none", events, bytes)
	}
}

// A returned chunk goes before the one that another receiver has begun.
func TestBorrowRequeuesUnreadEventsFirst(t *testing.T) {
	q := New(1<<20, 1<<30)
	q.Put(whispers(0, 3*ChunkSize, 1))
	c := q.popChunk()
	take(t, q, ChunkSize, 1) // another receiver
	q.returnChunk(c)
	take(t, q, 0, ChunkSize)
	take(t, q, ChunkSize+1, 2*ChunkSize-1)
	if events, bytes := q.Size(); events != 0 || bytes != 0 {
		t.Fatalf("%d events, %d bytes left of none", events, bytes)
	}
}

func TestFinishingABorrowedChunkKeepsThatOfAnotherReceiver(t *testing.T) {
	q := New(1<<20, 1<<30)
	q.Put(whispers(0, ChunkSize+2, 1))
	q.Close()
	c := q.popChunk()
	take(t, q, ChunkSize, 1) // another receiver
	c.done = c.n
	q.returnChunk(c)
	take(t, q, ChunkSize+1, 1)
}

func TestBorrowEndsWithItsContextAndWithTheNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(1<<20, 1<<30)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		listen := func(ctx context.Context) {
			for _, err := range borrowed(ctx, q) {
				if err != nil {
					ended <- err
				}
			}
		}
		go listen(ctx)
		synctest.Wait()
		cancel()
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Errorf("%v, want the context's error", err)
		}
		go listen(t.Context())
		synctest.Wait()
		q.Close()
		if err := <-ended; !errors.Is(err, node.ErrClosed) {
			t.Errorf("%v, want ErrClosed", err)
		}
	})
}

func isNumbered(ev *Event, n int) bool {
	want := whispers(n, 1, 1)
	return ev.Group == want[0].Group
}

// borrowed returns Borrow as an iterator.
func borrowed(ctx context.Context, q *Queue) iter.Seq2[*Event, error] {
	return func(yield func(*Event, error) bool) { q.Borrow(ctx, yield) }
}
