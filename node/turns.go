package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
)

// A loop that whispers to several peers in turn sends to none of them while it waits for one. No blocked message
// names the others, but the order of the whispers does: they alternated until the loop was blocked, and have stopped
// since. A peer that is served by another goroutine keeps getting whispers, and so is not held up.

// maxTurn is how many consecutive whispers to one peer still count as a turn of such a loop.
const maxTurn = 16

// A turn is a series of whispers to one peer, with none to another in between. It has their numbers, which count
// from 1 over all peers.
type turn struct{ first, last uint64 }

func (t turn) isShort() bool { return t.first != 0 && t.last-t.first < maxTurn }

// turns records the last whispers of the application to one peer.
type turns struct {
	previous, current turn
	blockedAfter      uint64 // the number of the last whisper to anybody before this peer refused one; 0 if it has not
}

// noteTurn is called when n whispers have been added to l.
func (e *Engine) noteTurn(l *ledger, n int) {
	if l.lastOwn != l.sent {
		return // layers send from goroutines of their own
	}
	t := &l.turns
	if t.current.first == 0 || t.current.last != e.whispers {
		t.previous = t.current
		t.current.first = e.whispers + 1
	}
	e.whispers += uint64(n)
	t.current.last = e.whispers
	t.blockedAfter = 0
}

// holdsUpTurns is called when a whisper of the application must wait for p. It reports whether p is in an outage,
// and keeps a reachable peer from its turn.
func (e *Engine) holdsUpTurns(now mono.Time, p *peer) bool {
	t := &p.mailbox.ledger.turns
	if t.blockedAfter == 0 {
		t.blockedAfter = e.whispers
	}
	if !t.previous.isShort() || !t.current.isShort() || p.seemsReachable(now) {
		return false
	}
	return slices.ContainsFunc(e.peers.sorted, func(other *peer) bool {
		if !other.seemsReachable(now) {
			return false
		}
		last := other.mailbox.ledger.turns.current.last
		return t.previous.last < last && last <= t.blockedAfter
	})
}
