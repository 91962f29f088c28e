package zyre

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
)

// Events that a loop over Borrow leaves are received next.
func TestBorrowLeavesUnreadEventsQueued(t *testing.T) {
	q := newEventQueue(1<<20, 1<<30)
	n := &Node{events: q}
	const total = 4*chunkSize + 7
	q.put(whispers(0, total, 1))
	next := 0
	for stop := 1; next < total; stop += 5 {
		seen := 0
		for ev, err := range n.Borrow(t.Context()) {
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
	if events, bytes := q.size(); events != 0 || bytes != 0 {
		t.Fatalf("%d events, %d bytes left of none", events, bytes)
	}
}

// A returned chunk goes before the one that another receiver has begun.
func TestBorrowRequeuesUnreadEventsFirst(t *testing.T) {
	q := newEventQueue(1<<20, 1<<30)
	q.put(whispers(0, 3*chunkSize, 1))
	c := q.popChunk()
	take(t, q, chunkSize, 1) // another receiver
	q.returnChunk(c)
	take(t, q, 0, chunkSize)
	take(t, q, chunkSize+1, 2*chunkSize-1)
	if events, bytes := q.size(); events != 0 || bytes != 0 {
		t.Fatalf("%d events, %d bytes left of none", events, bytes)
	}
}

func TestBorrowEndsWithItsContextAndWithTheNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newEventQueue(1<<20, 1<<30)
		n := &Node{events: q}
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		listen := func(ctx context.Context) {
			for _, err := range n.Borrow(ctx) {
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
		q.close()
		if err := <-ended; !errors.Is(err, ErrClosed) {
			t.Errorf("%v, want ErrClosed", err)
		}
	})
}

func isNumbered(ev *Event, n int) bool {
	want := whispers(n, 1, 1)
	return ev.Group == want[0].Group
}
