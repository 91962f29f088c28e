package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// pingTracker records the PINGs that a peer has not answered. A PING tests our mailbox and the peer's
// connection together, and its answer acknowledges all messages before it.
type pingTracker struct {
	unanswered int // PINGs without a PING-OK
	// hasAnswered is true once the peer has answered a PING, on any mailbox and in any session.
	hasAnswered bool
	// mayBeStale is true if a PING-OK may answer a PING that is no longer counted, and no acknowledgment has
	// settled that. In a lossless session, PING-OKs then confirm no messages: the peer's reports do.
	mayBeStale bool
	// firstAt is when the oldest of them was queued. It is mono.Never if that is unknown, for example
	// after the first of several was answered.
	firstAt mono.Time
	lastAt  mono.Time // when the latest PING was queued
	// silenceBefore is how long the peer counts as silent when the oldest PING leaves our queue. Time
	// in the queue does not count, because the peer cannot answer yet.
	silenceBefore time.Duration
	allAnsweredAt mono.Time // when a PING-OK last brought unanswered to 0
}

// oldestAt returns when the oldest unanswered PING was queued or, if that is unknown, the latest one.
func (t *pingTracker) oldestAt() mono.Time {
	if t.firstAt == mono.Never {
		return t.lastAt
	}
	return t.firstAt
}

// isOverdue reports whether a PING has been unanswered for at least grace.
func (t *pingTracker) isOverdue(now mono.Time, grace time.Duration) bool {
	return t.unanswered > 0 && now.Sub(t.oldestAt()) >= grace
}

// setUnanswered corrects the count. The next answer then measures no round trip.
func (t *pingTracker) setUnanswered(n int) {
	t.unanswered = n
	t.firstAt = mono.Never
}

// abandon stops counting the PINGs of a mailbox whose successor starts with a short HELLO. Unlike after a request
// to resume, the peer need not mark the point after which its answers belong to the new mailbox.
func (t *pingTracker) abandon() {
	t.mayBeStale = t.mayBeStale || t.unanswered > 0
	t.unanswered = 0
}

// pingOnce sends a PING to p unless one is unanswered.
func (e *Engine) pingOnce(now mono.Time, p *peer, fx *Effects) {
	if p.pings.unanswered == 0 {
		e.ping(now, p, fx)
	}
}

// ping sends a PING to p. The answer also confirms that p has read everything before it.
func (e *Engine) ping(now mono.Time, p *peer, fx *Effects) {
	b := p.mailbox
	first := p.pings.unanswered == 0
	if first {
		p.pings.firstAt = now
		p.pings.silenceBefore = max(e.cfg.Evasive, min(now.Sub(p.liveness.lastHeard), p.pingInterval(e.timing())))
		b.ledger.sentAtPing = b.ledger.sent
	}
	b.pingsSent++
	b.ledger.sentAtLastPing = b.ledger.sent
	p.pings.unanswered++
	p.pings.lastAt = now
	e.ticks.markActive(p, mono.Never)
	e.sendControl(now, p, &pingMsg, fx)
	if first {
		b.queue.msgsUntilPing = b.queue.msgs
	}
}

// doesPingConfirm reports whether a PING-OK acknowledges the messages before its PING. If not, only a report does.
func (p *peer) doesPingConfirm() bool { return !p.pings.mayBeStale || !p.isLossless() }

// pingOK handles the answer to a PING. If several are outstanding, only the time of the first is
// known.
func (e *Engine) pingOK(now mono.Time, p *peer) {
	if p.pings.unanswered == 0 || p.mailbox == nil || p.mailbox.awaitsResumeAck {
		return // none is outstanding, or the answer belongs to the previous mailbox
	}
	if p.pings.firstAt != mono.Never {
		p.rtt.measured(now.Sub(p.pings.firstAt))
		if p.doesPingConfirm() {
			p.acknowledged(now, p.mailbox.ledger.sentAtPing, e.cfg)
		}
		p.pings.firstAt = mono.Never
	}
	p.pings.unanswered--
	p.pings.hasAnswered = true
	if !p.profile.isGoZyre {
		p.thirdPartyAnswered(now)
	}
	if p.pings.unanswered == 0 {
		p.pings.allAnsweredAt = now
		e.forgetOldBeacons(p)
		p.liveness.mailboxSuspectSince = mono.Never
		p.departure.isReportedGone = p.departure.isReportedGone && !p.canSend()
		e.ticks.wake(e.deadline(p))
	}
}
