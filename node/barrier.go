package node

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// barrierTimeout is how long a barrier waits for a peer that sends nothing.
	barrierTimeout = 2 * time.Second
	// maxBarrierBacklog is how much time a barrier adds for an application that is behind. Without a limit, a
	// peer that floods the node and never answers could hold it up forever.
	maxBarrierBacklog = 5 * time.Minute
)

// A barrierWait is the part of a barrier that concerns one peer.
type barrierWait struct {
	peer    *peer
	mailbox *mailbox // the one that has carried the PING; nil before that
	ping    int      // mailbox.pingsSent after the PING
}

// Barrier starts to wait until every member of a group has read this node's messages so far, and everything that it sent before
// that has arrived. An empty group selects all peers. After a LEAVE, it thus shows when the last shout has been
// received. It uses a PING, whose answer is in order with the peer's other messages, unlike an acknowledgment.
//
// Call isPassed several times a second until it returns true. It gives up on a peer that sends nothing for 2 s,
// or no answer for Config.Expired. Neither timeout runs while isBehind reports that the application has unread
// events, for up to 5 minutes in total, because the answer may then be held up by backpressure.
func (e *Engine) Barrier(since Time, group string) (isPassed func(now Time, isBehind bool, fx *Effects) bool) {
	var waits []*barrierWait
	for _, p := range e.peers.sorted {
		if group == "" || slices.Contains(p.profile.groups, group) {
			waits = append(waits, &barrierWait{peer: p})
		}
	}
	polled := since
	caughtUp := since
	var backlog time.Duration
	return func(now mono.Time, isBehind bool, fx *Effects) bool {
		if isBehind && backlog < maxBarrierBacklog {
			backlog += now.Sub(polled)
			caughtUp = now
		}
		polled = now
		if now.Sub(since)-backlog >= e.cfg.Expired {
			return true
		}
		for i := len(waits) - 1; i >= 0; i-- {
			if e.passesBarrier(now, caughtUp, waits[i], fx) {
				waits = slices.Delete(waits, i, i+1)
			}
		}
		return len(waits) == 0
	}
}

// passesBarrier sends the PING of w if necessary, and reports whether the wait is over. Silence before
// caughtUp does not count.
func (e *Engine) passesBarrier(now, caughtUp mono.Time, w *barrierWait, fx *Effects) bool {
	p := w.peer
	if e.stopping || p.removed || !p.visible() || p.liveness.state != StateReady {
		return true
	}
	isSilent := now.Sub(max(caughtUp, p.liveness.lastHeard)) >= p.scaledTimeout(barrierTimeout, dialRoundTrips)
	return isSilent || e.isAnswered(now, w, fx)
}

// Echo is like Barrier for one peer, but never gives up. The first call of isAnswered sends the PING. Its result is
// true only once the answer has arrived, or if the peer does not answer PINGs at all.
func (e *Engine) Echo(id zre.ID) (isAnswered func(now Time, fx *Effects) bool) {
	w := &barrierWait{peer: e.peers.get(id)}
	return func(now mono.Time, fx *Effects) bool {
		return !e.stopping && w.peer != nil && !w.peer.removed && e.isAnswered(now, w, fx)
	}
}

// isAnswered sends the PING of w if necessary, and reports whether it has been answered.
func (e *Engine) isAnswered(now mono.Time, w *barrierWait, fx *Effects) bool {
	p := w.peer
	switch {
	case !p.canSend():
		return false
	case w.mailbox != p.mailbox:
		w.mailbox = p.mailbox
		w.ping = p.mailbox.pingsSent + 1
		e.ping(now, p, fx)
		return false
	}
	return p.mailbox.pingsSent-p.pings.unanswered >= w.ping || p.seemsToLackPing(now, e.cfg)
}
