package chat

import (
	"context"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// maxEvents limits the events in an eventLog.
const maxEvents = 4096

// An eventLog buffers the latest events for any number of readers. Events are numbered from 0.
type eventLog struct {
	mu      sync.Mutex
	ring    []Event      // event i is at index i % maxEvents
	count   int64        // events that were added
	read    int64        // the furthest position of any reader
	err     error        // set by end
	changed clock.Signal // broadcast by add and end
}

func (l *eventLog) add(events []Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, ev := range events {
		if len(l.ring) < maxEvents {
			l.ring = append(l.ring, ev)
		} else {
			l.ring[l.count%maxEvents] = ev
		}
		l.count++
	}
	l.changed.Broadcast()
}

// end makes next return err after the last event.
func (l *eventLog) end(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.err = err
	l.changed.Broadcast()
}

func (l *eventLog) firstUnread() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.read
}

// next waits for the event at a reader's position, and advances that. If the event has been overwritten, it
// returns Missed and skips to the end, because a reader at the oldest event would soon fall behind again.
func (l *eventLog) next(ctx context.Context, position *int64) (ev Event, _ error) {
	if err := l.await(ctx, *position); err != nil {
		return Event{}, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if *position < l.count-maxEvents {
		ev.Kind = Missed
		*position = l.count
	} else {
		ev = l.ring[*position%maxEvents]
		*position++
	}
	l.read = max(l.read, *position)
	return ev, nil
}

// await waits until the event at a position has been added.
func (l *eventLog) await(ctx context.Context, position int64) error {
	for ctx.Err() == nil {
		l.mu.Lock()
		exists := position < l.count
		err := l.err
		changed := l.changed.Next()
		l.mu.Unlock()
		switch {
		case exists:
			return nil
		case err != nil:
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}
