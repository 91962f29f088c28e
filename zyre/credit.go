package zyre

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/node"
)

// A node with layers avoids pausing a connection for a slow application, because the messages of
// its layers would wait too. It limits the sender with credit (see node.Credit), and reads the
// messages that are already in flight into a reserve. If that is exhausted, it pauses after all.

const (
	// The reserve is this many times Limits.EventMsgs and Limits.EventBytes. With default limits,
	// it holds the queue of one sender and the kernel's buffers, even for tiny messages.
	reserveMsgsFactor  = 16
	reserveBytesFactor = 2

	// The reserve shrinks by 1/repayShare of what the application consumes. Senders get the rest, and
	// at least 1/minGrantShare, so that they keep making progress while the queue is over its limit.
	repayShare    = 2
	minGrantShare = 4
)

// creditAccount manages one limit of the event queue: messages or bytes.
type creditAccount struct {
	borrowed  int     // how far the reserve has raised the limit
	consumed  int     // what the application has received since the last round
	remainder int     // the remainder of the last division by repayShare
	owed      float64 // the fraction that the last round could not grant to each sender
}

// canBorrow reports whether the limit may be raised by amount. limit includes the borrowed amount.
func (a *creditAccount) canBorrow(amount, limit, factor int) bool {
	return amount == 0 || (a.borrowed+amount-1)/factor < limit-a.borrowed
}

// round lowers the limit, and returns the credit for each of the senders. The queue counts
// consumption in chunks, so atLeast is the amount that the application is known to have received
// anyway.
func (a *creditAccount) round(size int, limit *int, atLeast, senders int) (grant int) {
	repaid := min(a.borrowed, (a.consumed+a.remainder)/repayShare)
	a.remainder = (a.consumed + a.remainder) % repayShare
	a.borrowed -= repaid
	*limit -= repaid
	floor := float64(max(a.consumed, atLeast)) / minGrantShare
	a.consumed = 0
	const maxGrant = 1 << 30 // fits in an int on 32-bit peers
	a.owed += min(max(float64(*limit-size), floor)/float64(max(senders, 1)), maxGrant)
	grant = int(a.owed)
	a.owed -= float64(grant)
	return grant
}

// borrow raises the limits of the queue so that they admit more messages, and reports whether the
// reserve allows that. Other connections then see a queue that is just full, as without the reserve.
func (q *eventQueue) borrow(msgs, bytes int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	msgs = min(msgs, max(q.msgs+msgs-q.maxMsgs, 0))
	bytes = min(bytes, max(q.bytes+bytes-q.maxBytes, 0))
	if !q.msgCredit.canBorrow(msgs, q.maxMsgs, reserveMsgsFactor) || !q.byteCredit.canBorrow(bytes, q.maxBytes, reserveBytesFactor) {
		q.reserveExhausted = true
		return false
	}
	q.msgCredit.borrowed += msgs
	q.maxMsgs += msgs
	q.byteCredit.borrowed += bytes
	q.maxBytes += bytes
	return true
}

// grant returns the credit for each of the senders, after the application has made progress.
func (q *eventQueue) grant(senders int) (msgs, bytes int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	msgs = q.msgs
	bytes = q.bytes
	if q.reserveExhausted {
		// Free room is needed for the backlog of a paused connection, which would never shrink otherwise.
		q.reserveExhausted = false
		msgs = q.maxMsgs
		bytes = q.maxBytes
	}
	msgs = q.msgCredit.round(msgs, &q.maxMsgs, 1, senders)
	bytes = q.byteCredit.round(bytes, &q.maxBytes, q.bytes/max(q.msgs, 1), senders)
	return msgs, bytes
}

// configuredLimits returns the limits without the reserve. The caller must hold q.mu.
func (q *eventQueue) configuredLimits() (msgs, bytes int) {
	return q.maxMsgs - q.msgCredit.borrowed, q.maxBytes - q.byteCredit.borrowed
}

// startAccounts forgets what was consumed before credit was needed.
func (q *eventQueue) startAccounts() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.msgCredit = creditAccount{}
	q.byteCredit = creditAccount{}
}

// closeAccounts restores the configured limits if the queue is half empty by them, and reports
// whether it did.
func (q *eventQueue) closeAccounts() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	maxMsgs, maxBytes := q.configuredLimits()
	if q.msgs > maxMsgs/2 || q.bytes > maxBytes/2 {
		return false
	}
	q.maxMsgs = maxMsgs
	q.maxBytes = maxBytes
	q.msgCredit.borrowed = 0
	q.byteCredit.borrowed = 0
	return true
}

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
	n := w.n.Get()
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
	return n.events.borrow(msgs, bytes)
}

// limit makes the sender of a connection wait for credit. The caller must hold mu.
func (n *Node) limit(w *peerConn) {
	w.limited = true
	n.mu.credit.limitedConns = append(n.mu.credit.limitedConns, w)
	n.stepLocked(&node.Credit{Link: w.link})
	if !n.mu.credit.granting {
		n.mu.credit.granting = true
		n.events.startAccounts()
		n.life.work.Add(1)
		go n.grantCredit(n.events.progress.sample())
	}
}

// grantCredit passes the progress of the application on to the limited senders, until the queue is
// half empty. progress is a sample of the progressMeter.
func (n *Node) grantCredit(progress uint64) {
	defer n.life.work.Done()
	ticker := time.NewTicker(progressInterval)
	defer ticker.Stop()
	var idle time.Duration
	for {
		select {
		case <-ticker.C:
		case <-n.life.stopped:
			return
		}
		idle += progressInterval
		if sample := n.events.progress.sample(); sample != progress {
			progress = sample
			idle = 0
		}
		if idle == unreadWarnDelay {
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
	n.mu.credit.granting = !n.events.closeAccounts()
	n.mu.credit.appIsSteady = n.mu.credit.granting && idle == 0
	// Two applications that send from their receive loops could wait for each other's credit, while
	// their queues and the kernel's buffers still have room.
	mayDeadlock := idle >= stuckTimeout && n.mu.waiters.room != nil
	switch {
	case !n.mu.credit.granting || mayDeadlock:
		for _, w := range n.mu.credit.limitedConns {
			w.limited = false
			n.stepLocked(&node.Credit{Link: w.link, Unlimited: true})
		}
		n.mu.credit.limitedConns = nil
	case idle == 0:
		msgs, bytes := n.events.grant(len(n.mu.credit.limitedConns))
		for _, w := range n.mu.credit.limitedConns {
			n.stepLocked(&node.Credit{Link: w.link, Msgs: msgs, Bytes: bytes})
		}
	}
	return n.mu.credit.granting
}
