package meshcmd

import (
	"fmt"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxCutOff limits the peers that listenLosses remembers while the output is blocked.
const maxCutOff = 4096

// listenLosses finds the senders whose messages "listen" has lost by being too slow. A node with a full event
// queue stops reading, and what it has not read is lost if the session ends meanwhile. Only the sender knows how
// many messages that is.
type listenLosses struct {
	mu       sync.Mutex
	isCutOff map[zyre.ID]bool // guarded by mu; peers that exited while the queue was full, until see gets that event

	isSender map[zyre.ID]bool // the connected peers that have sent messages
	loser    string           // the latest sender that was cut off
}

// watchLosses observes a node until it stops.
func watchLosses(node *zyre.Node) *listenLosses {
	l := &listenLosses{isCutOff: map[zyre.ID]bool{}, isSender: map[zyre.ID]bool{}}
	isFull := hooks.Of(node).IsQueueFull
	node.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
		if !isUncleanExit(ev) || !isFull() {
			return
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		if len(l.isCutOff) < maxCutOff {
			l.isCutOff[ev.Peer] = true
		}
	}})
	return l
}

func isUncleanExit(ev *zyre.Event) bool {
	return ev.Kind == zyre.Exit && ev.Reason != zyre.ReasonGoodbye && ev.Reason != zyre.ReasonRevoked
}

// see must get each event that the command processes, on one goroutine.
func (l *listenLosses) see(ev *zyre.Event) {
	if ev.Kind == zyre.Whisper || ev.Kind == zyre.Shout {
		l.isSender[ev.Peer] = true
	}
	if ev.Kind != zyre.Exit {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if isUncleanExit(ev) {
		if l.isCutOff[ev.Peer] && l.isSender[ev.Peer] {
			l.loser = console.NameWithID(ev.Name, ev.Peer)
		}
		delete(l.isCutOff, ev.Peer)
	}
	delete(l.isSender, ev.Peer)
}

// check returns an error if a sender was cut off. Call it after the last call of see.
func (l *listenLosses) check() error {
	if l.loser == "" {
		return nil
	}
	return fmt.Errorf("messages from %s may be missing: it disconnected while this command was too far behind to accept them: "+
		"read the output faster, or redirect it to a file", l.loser)
}
