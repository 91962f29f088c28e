package pipe

import (
	"fmt"
	"sync"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/zyre"
)

// losses counts the messages that receivers have not confirmed before they exited. The end of the
// node only reports those to peers that are still there.
type losses struct {
	mu        sync.Mutex
	receivers map[zyre.ID]bool // peers to which the program has sent a message
	count     int
	last      string // the last peer that has lost some
}

func (l *losses) sendsTo(peers []zyre.Peer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range peers {
		l.receivers[p.ID] = true
	}
}

// watch counts the losses of node, until stop is called.
func (l *losses) watch(node *zyre.Node) (stop func()) {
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

func (l *losses) err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.count == 0 {
		return nil
	}
	return fmt.Errorf("%s may be lost, because the receiver has exited; the last one was %s", console.Count(l.count, "message"), l.last)
}
