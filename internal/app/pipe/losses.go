package pipe

import (
	"fmt"
	"sync"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/zyre"
)

// A lossTracker counts the messages that were unconfirmed when their receiver exited. Node.Close
// reports unconfirmed messages only for peers that are still connected.
type lossTracker struct {
	mu        sync.Mutex
	receivers map[zyre.ID]bool // peers that the client has sent a message to
	count     int
	last      string // the most recent peer that lost messages
}

func (l *lossTracker) addReceivers(peers []zyre.Peer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range peers {
		l.receivers[p.ID] = true
	}
}

// watch counts the losses of node until stop is called.
func (l *lossTracker) watch(node *zyre.Node) (stop func()) {
	return node.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
		if ev.Kind != zyre.Exit {
			return
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.receivers[ev.Peer] && ev.Lost > 0 {
			l.count += ev.Lost
			l.last = console.NameWithID(ev.Name, ev.Peer)
		}
		delete(l.receivers, ev.Peer)
	}})
}

func (l *lossTracker) err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.count == 0 {
		return nil
	}
	return fmt.Errorf("%s may be lost because the receiver exited; the last such receiver was %s", console.Count(l.count, "message"), l.last)
}
