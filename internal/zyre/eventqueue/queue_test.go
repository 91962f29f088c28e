package eventqueue

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/node"
)

// whispers returns n whispers of size bytes, numbered from first in Group.
func whispers(first, n, size int) []Event {
	events := make([]Event, n)
	for i := range events {
		events[i] = Event{Kind: node.Whisper, Group: fmt.Sprint(first + i), Frames: [][]byte{make([]byte, size)}}
	}
	return events
}

// take receives n events one by one, and fails if they are not numbered from
// first.
func take(t *testing.T, q *Queue, first, n int) {
	t.Helper()
	var buf [1]Event
	for i := range n {
		if _, err := q.Recv(t.Context(), buf[:]); err != nil {
			t.Fatal(err)
		}
		if want := fmt.Sprint(first + i); buf[0].Group != want {
			t.Fatalf("event %d came as %s", first+i, buf[0].Group)
		}
	}
}

func TestQueueKeepsOrderOverChunks(t *testing.T) {
	q := New(1<<20, 1<<30)
	q.Put(whispers(0, ChunkSize-1, 1))
	take(t, q, 0, 10)
	q.Put(whispers(ChunkSize-1, 3*ChunkSize, 1))
	buf := make([]Event, 2*ChunkSize)
	n, err := q.Recv(t.Context(), buf)
	if err != nil || n != len(buf) {
		t.Fatalf("batch of %d, %v; want %d", n, err, len(buf))
	}
	for i := range buf {
		if want := fmt.Sprint(10 + i); buf[i].Group != want {
			t.Fatalf("event %s came as %s", want, buf[i].Group)
		}
	}
	take(t, q, 10+len(buf), 4*ChunkSize-1-10-len(buf))
	if events, bytes := q.Size(); events != 0 || bytes != 0 {
		t.Fatalf("%d events, %d bytes left of none", events, bytes)
	}
}

func TestQueueStaysFullUntilHalfEmpty(t *testing.T) {
	for _, c := range []struct {
		name            string
		maxMsgs, maxLen int
	}{
		{"in messages", 4 * ChunkSize, 1 << 30},
		{"in bytes", 1 << 30, 4 * ChunkSize * 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			q := New(c.maxMsgs, c.maxLen)
			q.Put([]Event{{Kind: node.Enter}})
			q.Put(whispers(0, 4*ChunkSize-1, 10))
			if q.full.Load() {
				t.Fatal("full below the bound: ENTER was counted")
			}
			q.Put(whispers(4*ChunkSize-1, 1, 10))
			if !q.full.Load() {
				t.Fatal("not full at the bound")
			}
			buf := make([]Event, 2*ChunkSize)
			if _, err := q.Recv(t.Context(), buf); err != nil {
				t.Fatal(err)
			}
			if !q.full.Load() {
				t.Fatal("no longer full, although more than half is left")
			}
			take(t, q, 2*ChunkSize-1, ChunkSize)
			if q.full.Load() {
				t.Fatal("still full below half")
			}
		})
	}
}

func TestQueueWaitRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(2, 1<<20)
		q.Put(whispers(0, 2, 1))
		ended := make(chan string, 3)
		link, stop := make(chan struct{}), make(chan struct{})
		go func() { q.WaitRoom(link, nil, nil); ended <- "link" }()
		go func() { q.WaitRoom(nil, nil, nil); ended <- "room" }()
		go func() { q.WaitRoom(nil, stop, nil); ended <- "stop" }()
		for _, c := range []struct {
			name string
			do   func()
		}{
			{"link", func() { close(link) }},
			{"stop", func() { close(stop) }},
			{"room", func() { take(t, q, 0, 2) }},
		} {
			synctest.Wait()
			select {
			case who := <-ended:
				t.Fatalf("%s did not wait", who)
			default:
			}
			c.do()
			if who := <-ended; who != c.name {
				t.Fatalf("%s ended, not %s", who, c.name)
			}
		}
	})
}

// With several receivers, every event goes to one of them, and all of them are woken.
func TestQueueManyReceivers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const receivers, events = 8, 1000
		q := New(1<<20, 1<<30)
		var mu sync.Mutex
		seen := map[string]int{}
		var wg sync.WaitGroup
		for range receivers {
			wg.Go(func() {
				var buf [3]Event
				for {
					n, err := q.Recv(t.Context(), buf[:])
					if err != nil {
						if !errors.Is(err, node.ErrClosed) {
							t.Error(err)
						}
						return
					}
					mu.Lock()
					for _, e := range buf[:n] {
						seen[e.Group]++
					}
					mu.Unlock()
				}
			})
		}
		for i := 0; i < events; i += 10 {
			if q.Put(whispers(i, 10, 1)) {
				q.Wake()
			}
			if i%50 == 0 {
				synctest.Wait()
			}
		}
		synctest.Wait()
		q.Close()
		wg.Wait()
		if len(seen) != events {
			t.Fatalf("%d of %d events received", len(seen), events)
		}
		for e, n := range seen {
			if n != 1 {
				t.Fatalf("event %s received %d times", e, n)
			}
		}
	})
}

func TestQueueWakesOnlyWaitingReceivers(t *testing.T) {
	q := New(10, 10)
	if q.Put(whispers(0, 1, 1)) {
		t.Fatal("put asks for a wake-up although no receiver waits")
	}
}

func TestQueueAfterClose(t *testing.T) {
	q := New(10, 1000)
	q.Put(whispers(0, 2, 1))
	q.Close()
	q.Close()
	q.Put(whispers(2, 1, 1))
	take(t, q, 0, 2)
	var buf [1]Event
	if _, err := q.Recv(t.Context(), buf[:]); !errors.Is(err, node.ErrClosed) {
		t.Fatalf("%v after the last event; want ErrClosed", err)
	}
}

func TestQueueContext(t *testing.T) {
	q := New(10, 1000)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	q.Put(whispers(0, 1, 1))
	var buf [1]Event
	if _, err := q.Recv(ctx, buf[:]); err != context.Canceled {
		t.Fatalf("%v; want the context's error as it is, or a loop never ends", err)
	}
	take(t, q, 0, 1)
	if _, err := q.Recv(t.Context(), nil); !errors.Is(err, errEmptyBuffer) {
		t.Fatalf("%v for an empty buffer", err)
	}
}

func TestQueueDoesNotAllocate(t *testing.T) {
	q := New(1<<20, 1<<30)
	events := whispers(0, 3*ChunkSize, 1)
	buf := make([]Event, len(events))
	run := func() {
		q.Put(events)
		if n, err := q.Recv(t.Context(), buf); n != len(events) || err != nil {
			t.Fatal(n, err)
		}
	}
	run()
	if n := testing.AllocsPerRun(100, run); n >= 1 {
		t.Fatalf("%v allocations a batch", n)
	}
}

func TestABatchOfLargeEventsEndsEarly(t *testing.T) {
	const count, size = 40, maxBatchBytes / 4
	for name, put := range map[string]func(*Queue){
		"events": func(q *Queue) { q.Put(whispers(0, 1, size)) },
		"runs": func(q *Queue) {
			run := NewShortRun(1, size)
			run.SetFrames([][]byte{make([]byte, size)})
			q.PutRun(run)
		},
	} {
		q := New(1<<20, 1<<30)
		for range count {
			put(q)
		}
		for range count / 4 {
			if n, err := q.Recv(t.Context(), make([]Event, count)); n != 4 || err != nil {
				t.Fatalf("%s: batch of %d, %v; want 4", name, n, err)
			}
		}
	}
}
