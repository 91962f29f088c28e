package files

import (
	"context"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
)

// fileFeed passes events from a server or client to the printer.
type fileFeed struct {
	events chan filemq.Event
	ended  chan struct{}

	mu   sync.Mutex
	late []filemq.Event // guarded by mu; the results that were reported after end
}

func newFileFeed() *fileFeed {
	return &fileFeed{events: make(chan filemq.Event, 64), ended: make(chan struct{})}
}

// notify blocks until the printer receives the event or stops.
func (f *fileFeed) notify(ev filemq.Event) {
	select {
	case <-f.ended: // It has priority, which keeps the events in order.
	default:
		select {
		case f.events <- ev:
			return
		case <-f.ended:
		}
	}
	if ev.Kind == filemq.Delivered || ev.Kind == filemq.Deleted {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.late = append(f.late, ev)
	}
}

// rest returns the events that follow has not seen. Call it once the client is closed.
func (f *fileFeed) rest() (events []filemq.Event) {
	for range len(f.events) {
		events = append(events, <-f.events)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return append(events, f.late...)
}

// end unblocks notify. The printer calls it when it stops.
func (f *fileFeed) end() { close(f.ended) }

// follow calls see for each event until ctx is done, or see returns an error.
func (f *fileFeed) follow(ctx context.Context, see func(*filemq.Event) error) error {
	defer f.end()
	for {
		select {
		case ev := <-f.events:
			if err := see(&ev); err != nil {
				return err
			}
		case <-ctx.Done():
			for range len(f.events) { // The output may be slow.
				ev := <-f.events
				if err := see(&ev); err != nil {
					return err
				}
			}
			return nil
		}
	}
}
