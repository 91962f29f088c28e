package zyre

import (
	"fmt"
	"maps"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
	"github.com/zyremesh/go-zyre/node"
)

// An application that sends from its event loop receives nothing while the send is blocked. If the peer's
// application does the same, each waits for the other. The node breaks that deadlock by reading that peer's
// messages into the reserve of the event queue. With three or more applications, each may wait for the next, so the
// node also reads from its other peers. But it cannot tell that from a peer that is just stuck, so their messages
// may only use the memory that Limits.EventBytes has left. With the whole reserve, a forwarder that waits for a slow
// third node would triple its queue, and gain nothing.

const (
	noteReserveFull = "the application is blocked sending to a peer whose own messages have filled the event queue and its reserve"
	noteBlockerLost = "the application was blocked sending, with a full event queue, until the peer was disconnected"
)

// blockers holds the peers that have blocked a send while the event queue was full, since the application last
// received an event. They outlast the send, or each message of a burst would wait again. Guarded by Node.mu.
type blockers struct {
	progress uint64 // the last result of Queue.Progress
	byID     map[ID]*blocker
	isStuck  bool // one of them has had mayUseReserve
	// exitsAt has the position of the Exit event for each that may have left messages in the reserve.
	exitsAt map[ID]*eventqueue.Mark
}

type blocker struct {
	since         mono.Time // when it first blocked a send
	mayUseReserve bool      // it has also blocked one stuckTimeout after that
	exhaustedAt   mono.Time // when the reserve first had no room for its messages; mono.Never until then
	isReported    bool      // noteReserveFull was logged
}

// get returns the entry of a peer, or nil. progress is a result of Queue.Progress.
func (t *blockers) get(peer ID, progress uint64) *blocker {
	if progress != t.progress {
		t.progress = progress
		t.byID = nil
		t.isStuck = false
	}
	return t.byID[peer]
}

func (t *blockers) add(peer ID, now mono.Time) {
	if t.byID == nil {
		t.byID = map[ID]*blocker{}
	}
	t.byID[peer] = &blocker{since: now, exhaustedAt: mono.Never}
}

// noteBlocker records that a send has to wait for peer. The caller must hold mu.
func (n *Node) noteBlocker(peer ID) {
	if !n.events.IsFull() {
		return
	}
	now := n.clock.now()
	b := n.mu.blockers.get(peer, n.events.Progress())
	if b == nil {
		n.mu.blockers.add(peer, now)
		return
	}
	b.mayUseReserve = now >= b.since.Add(stuckTimeout)
	n.mu.blockers.isStuck = n.mu.blockers.isStuck || b.mayUseReserve
	if now >= b.exhaustedAt.Add(stuckTimeout) && !b.isReported {
		b.isReported = true
		n.warnOfBlocker(peer, noteReserveFull)
	}
}

func (n *Node) warnOfBlocker(peer ID, text string) {
	events, _ := n.events.Size()
	const format = "%d events are queued: if this program sends from its event loop, " +
		"send and receive in different goroutines, or raise Limits.EventMsgs and Limits.EventBytes"
	n.mu.deferred.notes = append(n.mu.deferred.notes, node.Note{Peer: peer, Text: text, Info: fmt.Sprintf(format, events)})
}

// forgetBlocker is called for each Exit event, before it is queued. The caller must hold mu.
func (n *Node) forgetBlocker(exit *Event) {
	t := &n.mu.blockers
	b := t.get(exit.Peer, n.events.Progress())
	if b == nil {
		return
	}
	delete(t.byID, exit.Peer)
	if exit.Reason == ReasonOverflow && !b.isReported {
		n.warnOfBlocker(exit.Peer, noteBlockerLost) // as in a ring of three loops, where the reserve does not help
	}
	if isReserveInUse := n.mu.credit.granting; !b.mayUseReserve || !isReserveInUse {
		return
	}
	maps.DeleteFunc(t.exitsAt, func(_ ID, at *eventqueue.Mark) bool { return at.IsPassed() })
	if t.exitsAt == nil {
		t.exitsAt = map[ID]*eventqueue.Mark{}
	}
	t.exitsAt[exit.Peer] = n.events.MarkNextPut()
}

// answersEndedSession reports whether the application sends c while it is still working through the reserve that
// the peer has filled in an earlier session. Such a whisper must not wait: a client that never reads would
// reconnect, and block the application again for each queueful of answers. The caller must hold mu.
func (n *Node) answersEndedSession(c *node.WhisperTo) bool {
	exitAt, hasExited := n.mu.blockers.exitsAt[c.Peer]
	return hasExited && !exitAt.IsPassed() && !n.isLayer(c.Content) // layers know of the exit
}

// readWhileBlocked reports whether the connection may add messages to the full queue, because the application is
// blocked in a send.
func (w *peerConn) readWhileBlocked(msgs, bytes int) bool {
	n := w.n
	n.mu.Lock()
	defer n.mu.Unlock()
	b := n.mu.blockers.get(w.peer, n.events.Progress())
	isBlocker := b != nil && b.mayUseReserve
	mayRead := isBlocker || (n.mu.blockers.isStuck && n.events.FitsBytes(msgs, bytes))
	if !mayRead || w.closed || !n.mu.phase.active() {
		return false
	}
	n.openReserve()
	if n.events.FitsReserve(msgs, bytes) && n.events.UseReserve(msgs, bytes) {
		return true
	}
	if isBlocker {
		b.exhaustedAt = b.exhaustedAt.Min(n.clock.now())
	}
	return false
}
