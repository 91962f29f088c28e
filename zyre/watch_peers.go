package zyre

import (
	"context"
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// maxWatchedEvents is the length from which the queue of WatchPeers drops pairs of Enter and Exit.
const maxWatchedEvents = 4096

// WatchPeers returns an iterator that reports peers as they connect and disconnect. When a loop
// starts, it yields an Enter event for every current peer, and then Enter and Exit events as they
// happen.
//
// Each loop has its own queue. It takes no events from [Node.Recv] or from other loops, and never
// delays the node. The loop body may call any method of the node. If a loop falls more than 4096
// events behind, it is not notified of peers that both enter and exit in the meantime.
//
// The iterator ends after it yields an error: ctx.Err(), or ErrClosed once the node is closed.
func (n *Node) WatchPeers(ctx context.Context) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		if n.mu.Reentered() {
			yield(Event{}, ErrInCallback)
			return
		}
		if n.life.closeCalled.Load() {
			yield(Event{}, ErrClosed)
			return
		}
		w := peerWatch{ready: make(chan struct{}, 1)}
		stop := n.Observe(Observer{Event: w.add, Present: true})
		defer stop()
		for {
			ev, err := w.next(ctx, n.life.stopped)
			if !yield(ev, err) || err != nil {
				return
			}
		}
	}
}

// peerWatch is the queue of one loop over WatchPeers.
type peerWatch struct {
	ready chan struct{} // has a signal if events were added

	mu     sync.Mutex
	events []Event
}

func (w *peerWatch) add(ev *Event) {
	if ev.Kind != Enter && ev.Kind != Exit {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if ev.Kind == Exit && len(w.events) >= maxWatchedEvents && w.cancelEnter(ev.Peer) {
		return
	}
	w.events = append(w.events, *ev)
	clock.Wake(w.ready)
}

// cancelEnter removes the queued Enter event of a peer's current session, and reports whether there
// was one. The caller must hold mu.
func (w *peerWatch) cancelEnter(peer ID) bool {
	for i := len(w.events) - 1; i >= 0; i-- {
		if w.events[i].Peer == peer { // the last event of a present peer is its Enter
			w.events = slices.Delete(w.events, i, i+1)
			return true
		}
	}
	return false
}

// next waits for an event. Queued events come before the error for a stopped node.
func (w *peerWatch) next(ctx context.Context, stopped <-chan struct{}) (Event, error) {
	for isStopped := false; ; {
		if err := ctx.Err(); err != nil {
			return Event{}, err
		}
		if ev, ok := w.pop(); ok {
			return ev, nil
		}
		if isStopped {
			return Event{}, ErrClosed
		}
		select {
		case <-w.ready:
		case <-ctx.Done():
		case <-stopped:
			isStopped = true
		}
	}
}

func (w *peerWatch) pop() (Event, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.events) == 0 {
		return Event{}, false
	}
	ev := w.events[0]
	w.events[0] = Event{}
	w.events = w.events[1:]
	ev.Headers = maps.Clone(ev.Headers) // other receivers of the event have the same map
	return ev, true
}
