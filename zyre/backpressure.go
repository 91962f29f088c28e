package zyre

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
	"github.com/zyremesh/go-zyre/node"
)

// unreadWarnDelay is how long a connection is paused without progress before the node logs it. A program
// that receives events gets longer, because slow work and bursts that the reserve resolves cause short pauses.
func (n *Node) unreadWarnDelay() time.Duration {
	if n.events.HasBeenRead() {
		return 5 * time.Second
	}
	return time.Second
}

// awaitRoom pauses the connection until the application's queue accepts msgs messages with bytes of
// content. Meanwhile the engine does not consider the peer silent, and reports the application's
// progress to it.
func (w *peerConn) awaitRoom(msgs, bytes int) {
	n := w.n
	q := n.events
	if !q.IsFull() || w.source.IsReadByReceiver() {
		return // a receiver that reads the connection cannot wait for itself
	}
	activeAt := time.Now()
	progressed := w.throttle.Advance(q, activeAt)
	if w.throttle.Spend(q, msgs, bytes) || w.readWhileBlocked(msgs, bytes) || w.readOnCredit(msgs, bytes, false) {
		return
	}
	n.mu.Lock()
	n.stepLocked(&node.Paused{Link: w.link, On: true})
	ended := w.ended()
	n.unlock()
	defer n.step(&node.Paused{Link: w.link})

	ticker := time.NewTicker(eventqueue.ProgressInterval)
	defer ticker.Stop()
	for warned := false; ; {
		now := time.Now()
		if progressed {
			activeAt = now
			n.step(&node.Consumed{Link: w.link})
		} else if !warned && now.Sub(activeAt) >= n.unreadWarnDelay() {
			warned = true
			n.noteUnread()
		}
		if w.throttle.Spend(q, msgs, bytes) || q.WaitRoom(ended, n.life.stopped, ticker.C) {
			return
		}
		progressed = w.throttle.Advance(q, time.Now())
		if w.readWhileBlocked(msgs, bytes) || w.readOnCredit(msgs, bytes, progressed) {
			return
		}
		q.Reopen()
	}
}

// noteUnread logs why the node reads nothing from its peers. A program that has never received an
// event has forgotten Config.Discard.
func (n *Node) noteUnread() {
	events, _ := n.events.Size()
	note := node.Note{
		Text: "the node has stopped reading from peers, because the application is not receiving its events",
		Info: fmt.Sprintf("%d events are queued: the program is busy or blocked, for example because nobody reads its output", events),
	}
	if !n.events.HasBeenRead() {
		note.Info = fmt.Sprintf("%d events are queued: call Recv or Events to receive them, or set Config.Discard if the program needs none", events)
	}
	n.logLimiter.writeAt(slog.LevelWarn, &note)
}
