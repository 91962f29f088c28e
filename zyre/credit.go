package zyre

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
	"github.com/zyremesh/go-zyre/node"
)

// A node with layers avoids pausing a connection for a slow application, because the messages of
// its layers would wait too. It limits the sender with credit (see node.Credit), and reads the
// messages that are already in flight into a reserve. If that is exhausted, it pauses after all.
//
// The limit begins once a connection has been paused for 250 ms while the application makes progress,
// so an application that drains half of its queue within that time never causes one.

// creditors is the state of grantCredit. Guarded by Node.mu.
type creditors struct {
	limitedConns []*peerConn // the connections whose senders need credit
	granting     bool        // grantCredit runs
	appIsSteady  bool        // the application made progress in the last round
}

// isLayer reports whether a layer of this node handles messages with this content.
func (n *Node) isLayer(content [][]byte) bool { return n.layers.Load().of(content) != nil }

// readOnCredit reports whether the connection may add messages to the full queue, and limits its
// sender if necessary. isSteady is true if the caller has waited for room and seen progress.
func (w *peerConn) readOnCredit(msgs, bytes int, isSteady bool) bool {
	n := w.n
	if w.layers == nil {
		return false
	}
	n.mu.Lock()
	defer n.unlock()
	if !w.limited {
		route, _ := n.mu.engine.Route(w.peer)
		isSteady = isSteady || n.mu.credit.appIsSteady
		if !isSteady || !route.Preambles || !n.mu.phase.active() || w.closed {
			return false
		}
		n.limit(w)
	}
	return n.events.UseReserve(msgs, bytes)
}

// limit makes the sender of a connection wait for credit. The caller must hold mu.
func (n *Node) limit(w *peerConn) {
	w.limited = true
	n.mu.credit.limitedConns = append(n.mu.credit.limitedConns, w)
	n.stepLocked(&node.Credit{Link: w.link})
	n.openReserve()
}

// openReserve starts grantCredit, which shrinks the reserve as the application catches up. The caller must hold mu.
func (n *Node) openReserve() {
	if !n.mu.credit.granting {
		n.mu.credit.granting = true
		n.events.StartAccounts()
		n.life.work.Add(1)
		go n.grantCredit(n.events.Progress())
	}
}

// grantCredit passes the progress of the application on to the limited senders, until the queue is
// half empty. progress is a result of Queue.Progress.
func (n *Node) grantCredit(progress uint64) {
	defer n.life.work.Done()
	ticker := time.NewTicker(eventqueue.ProgressInterval)
	defer ticker.Stop()
	var idle time.Duration
	for {
		select {
		case <-ticker.C:
		case <-n.life.stopped:
			return
		}
		idle += eventqueue.ProgressInterval
		if sample := n.events.Progress(); sample != progress {
			progress = sample
			idle = 0
		}
		if idle == n.unreadWarnDelay() {
			n.noteUnread()
		}
		if !n.creditRound(idle) {
			return
		}
	}
}

// creditRound grants credit or lifts the limits, and reports whether another round is needed. idle
// is how long the application has received no event.
func (n *Node) creditRound(idle time.Duration) bool {
	n.mu.Lock()
	defer n.unlock()
	n.mu.credit.limitedConns = slices.DeleteFunc(n.mu.credit.limitedConns, func(w *peerConn) bool { return w.closed })
	n.mu.credit.granting = !n.events.CloseAccounts()
	n.mu.credit.appIsSteady = n.mu.credit.granting && idle == 0
	// Two applications that send from their receive loops could wait for each other's credit, while
	// their queues and the kernel's buffers still have room.
	mayDeadlock := idle >= stuckTimeout && n.mu.waiters.room.IsAwaited()
	switch {
	case !n.mu.credit.granting || mayDeadlock:
		for _, w := range n.mu.credit.limitedConns {
			w.limited = false
			n.stepLocked(&node.Credit{Link: w.link, Unlimited: true})
		}
		n.mu.credit.limitedConns = nil
	case idle == 0:
		msgs, bytes := n.events.Grant(len(n.mu.credit.limitedConns))
		for _, w := range n.mu.credit.limitedConns {
			n.stepLocked(&node.Credit{Link: w.link, Msgs: msgs, Bytes: bytes})
		}
	}
	return n.mu.credit.granting
}
