package eventqueue

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
)

// endingContext is a context that can have an error while its Done channel is still open, as any
// context has for a moment when it is canceled.
type endingContext struct {
	context.Context
	hasEnded atomic.Bool
}

func (c *endingContext) Err() error {
	if c.hasEnded.Load() {
		return context.Canceled
	}
	return c.Context.Err()
}

func TestCanceledReceiverPassesOnItsWakeUp(t *testing.T) {
	for name, receive := range map[string]func(context.Context, *Queue) error{
		"Recv": func(ctx context.Context, q *Queue) error {
			_, err := q.Next(ctx)
			return err
		},
		"Borrow": func(ctx context.Context, q *Queue) error {
			_, err := q.borrowChunk(ctx)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				q := New(10, 100)
				ctx := &endingContext{Context: t.Context()}
				first := make(chan error, 1)
				second := make(chan error, 1)
				go func() { first <- receive(ctx, q) }()
				synctest.Wait()
				go func() { second <- receive(t.Context(), q) }()
				synctest.Wait()

				ctx.hasEnded.Store(true)
				q.Put(whispers(0, 1, 1))
				q.Wake()
				synctest.Wait()
				if len(second) == 0 {
					t.Fatal("the second receiver sleeps, although an event is queued")
				}
				check.NoError(t, <-second)
				if err := <-first; !errors.Is(err, context.Canceled) {
					t.Fatalf("the canceled receiver got %v", err)
				}
			})
		})
	}
}

// A receiver finds the queue empty. Before it starts to wait, two events arrive in one chunk, and
// another receiver takes the first.
func TestReceiverDoesNotWaitWhileAChunkIsPartlyReceived(t *testing.T) {
	q := New(10, 100)
	q.Put(whispers(0, 2, 1))
	take(t, q, 0, 1)

	if q.isEmpty() {
		t.Error("the receiver would block in a direct read, although an event is queued")
	}
	if wait, err := q.startWaiting(t.Context()); wait || err != nil {
		t.Errorf("with an event queued: wait = %v, err = %v", wait, err)
	}
	q.Close()
	if _, err := q.startWaiting(t.Context()); err != nil {
		t.Errorf("after Close, with an event queued: %v", err)
	}
	take(t, q, 1, 1)
	if _, err := q.startWaiting(t.Context()); !errors.Is(err, node.ErrClosed) {
		t.Errorf("after the last event: %v, want ErrClosed", err)
	}
}

// startReceiver returns once a new receiver sleeps. The channel gets the result of its Next.
func startReceiver(t *testing.T, q *Queue) <-chan error {
	result := make(chan error, 1)
	go func() {
		_, err := q.Next(t.Context())
		result <- err
	}()
	synctest.Wait()
	return result
}

func TestSleeperGetsWhatAnotherReceiverLeaves(t *testing.T) {
	for name, leaveEvents := range map[string]func(*Queue){
		"the chunk after a borrowed one": func(q *Queue) {
			q.Put(whispers(0, ChunkSize+1, 1))
			q.popChunk()
		},
		"the current chunk, after a cancellation": func(q *Queue) {
			q.Put(whispers(0, 1, 1))
			q.take.Lock()
			q.takeChunk()
			q.take.Unlock()
			q.passWakeUp()
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				q := New(1<<20, 1<<30)
				sleeper := startReceiver(t, q)
				leaveEvents(q)
				synctest.Wait()
				if len(sleeper) == 0 {
					t.Fatal("the receiver sleeps, although an event is queued")
				}
				check.NoError(t, <-sleeper)
			})
		})
	}
}

// A receiver in a direct read does not count as a sleeper, but needs the wake-up too.
func TestWakeUpIsPassedOnDuringADirectRead(t *testing.T) {
	q := New(10, 100)
	q.inRead.Store(&Source{conn: new(link.Conn)})
	q.passWakeUp()
	check.Equal(t, "wake-ups without an event", len(q.ready), 0)
	q.Put(whispers(0, 1, 1))
	q.passWakeUp()
	check.Equal(t, "wake-ups with an event", len(q.ready), 1)
}
