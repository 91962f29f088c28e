package zyre

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
)

// whispers returns n whispers of size bytes, numbered from first in Group.
func whispers(first, n, size int) []Event {
	events := make([]Event, n)
	for i := range events {
		events[i] = Event{Kind: Whisper, Group: fmt.Sprint(first + i), Frames: [][]byte{make([]byte, size)}}
	}
	return events
}

// take receives n events one by one, and fails if they are not numbered from
// first.
func take(t *testing.T, q *eventQueue, first, n int) {
	t.Helper()
	var buf [1]Event
	for i := range n {
		if _, err := q.recv(t.Context(), buf[:]); err != nil {
			t.Fatal(err)
		}
		if want := fmt.Sprint(first + i); buf[0].Group != want {
			t.Fatalf("event %d came as %s", first+i, buf[0].Group)
		}
	}
}

func TestQueueKeepsOrderOverChunks(t *testing.T) {
	q := newEventQueue(1<<20, 1<<30)
	q.put(whispers(0, chunkSize-1, 1))
	take(t, q, 0, 10)
	q.put(whispers(chunkSize-1, 3*chunkSize, 1))
	buf := make([]Event, 2*chunkSize)
	n, err := q.recv(t.Context(), buf)
	if err != nil || n != len(buf) {
		t.Fatalf("batch of %d, %v; want %d", n, err, len(buf))
	}
	for i := range buf {
		if want := fmt.Sprint(10 + i); buf[i].Group != want {
			t.Fatalf("event %s came as %s", want, buf[i].Group)
		}
	}
	take(t, q, 10+len(buf), 4*chunkSize-1-10-len(buf))
	if events, bytes := q.size(); events != 0 || bytes != 0 {
		t.Fatalf("%d events, %d bytes left of none", events, bytes)
	}
}

func TestQueueStaysFullUntilHalfEmpty(t *testing.T) {
	for _, c := range []struct {
		name            string
		maxMsgs, maxLen int
	}{
		{"in messages", 4 * chunkSize, 1 << 30},
		{"in bytes", 1 << 30, 4 * chunkSize * 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			q := newEventQueue(c.maxMsgs, c.maxLen)
			q.put([]Event{{Kind: Enter}})
			q.put(whispers(0, 4*chunkSize-1, 10))
			if q.full.Load() {
				t.Fatal("full below the bound: ENTER was counted")
			}
			q.put(whispers(4*chunkSize-1, 1, 10))
			if !q.full.Load() {
				t.Fatal("not full at the bound")
			}
			buf := make([]Event, 2*chunkSize)
			if _, err := q.recv(t.Context(), buf); err != nil {
				t.Fatal(err)
			}
			if !q.full.Load() {
				t.Fatal("no longer full, although more than half is left")
			}
			take(t, q, 2*chunkSize-1, chunkSize)
			if q.full.Load() {
				t.Fatal("still full below half")
			}
		})
	}
}

func TestQueueWaitRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newEventQueue(2, 1<<20)
		q.put(whispers(0, 2, 1))
		ended := make(chan string, 3)
		link, stop := make(chan struct{}), make(chan struct{})
		go func() { q.waitRoom(link, nil, nil); ended <- "link" }()
		go func() { q.waitRoom(nil, nil, nil); ended <- "room" }()
		go func() { q.waitRoom(nil, stop, nil); ended <- "stop" }()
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
		q := newEventQueue(1<<20, 1<<30)
		var mu sync.Mutex
		seen := map[string]int{}
		var wg sync.WaitGroup
		for range receivers {
			wg.Go(func() {
				var buf [3]Event
				for {
					n, err := q.recv(t.Context(), buf[:])
					if err != nil {
						if !errors.Is(err, ErrClosed) {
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
			if q.put(whispers(i, 10, 1)) {
				q.wake()
			}
			if i%50 == 0 {
				synctest.Wait()
			}
		}
		synctest.Wait()
		q.close()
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
	q := newEventQueue(10, 10)
	if q.put(whispers(0, 1, 1)) {
		t.Fatal("put asks for a wake-up although no receiver waits")
	}
}

func TestQueueAfterClose(t *testing.T) {
	q := newEventQueue(10, 1000)
	q.put(whispers(0, 2, 1))
	q.close()
	q.close()
	q.put(whispers(2, 1, 1))
	take(t, q, 0, 2)
	var buf [1]Event
	if _, err := q.recv(t.Context(), buf[:]); !errors.Is(err, ErrClosed) {
		t.Fatalf("%v after the last event; want ErrClosed", err)
	}
}

func TestQueueContext(t *testing.T) {
	q := newEventQueue(10, 1000)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	q.put(whispers(0, 1, 1))
	var buf [1]Event
	if _, err := q.recv(ctx, buf[:]); err != context.Canceled {
		t.Fatalf("%v; want the context's error as it is, or a loop never ends", err)
	}
	take(t, q, 0, 1)
	if _, err := q.recv(t.Context(), nil); !errors.Is(err, errEmptyBuffer) {
		t.Fatalf("%v for an empty buffer", err)
	}
}

func TestQueueDoesNotAllocate(t *testing.T) {
	q := newEventQueue(1<<20, 1<<30)
	events := whispers(0, 3*chunkSize, 1)
	buf := make([]Event, len(events))
	run := func() {
		q.put(events)
		if n, err := q.recv(t.Context(), buf); n != len(events) || err != nil {
			t.Fatal(n, err)
		}
	}
	run()
	if n := testing.AllocsPerRun(100, run); n >= 1 {
		t.Fatalf("%v allocations a batch", n)
	}
}
