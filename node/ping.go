package node

import "github.com/zyremesh/go-zyre/internal/mono"

// ping sends a PING to p. The answer also confirms that p has read everything before it.
func (e *Engine) ping(now mono.Time, p *peer, fx *Effects) {
	b, first := p.box, p.live.openPings == 0
	if first {
		p.live.firstPingAt = now
		p.live.quietBeforePing = max(e.cfg.Evasive, min(now.Sub(p.live.lastHeard), e.pingInterval()))
		b.sentAtPing = b.sent
	}
	b.pingsSent++
	p.live.openPings++
	p.live.lastPingAt = now
	e.markActive(p, mono.Never)
	e.sendControl(now, p, &pingMsg, fx)
	if first {
		b.queuedBeforePing = b.msgs
	}
}

// pingOK handles the answer to a PING. If several are outstanding, only the time of the first is
// known.
func (e *Engine) pingOK(now mono.Time, p *peer) {
	if p.live.openPings == 0 || p.box == nil || p.box.resumePending {
		return // none is outstanding, or the answer belongs to the previous mailbox
	}
	if p.live.firstPingAt != mono.Never {
		p.link.measured(now.Sub(p.live.firstPingAt))
		p.box.ack(p.box.sentAtPing)
		p.live.firstPingAt = mono.Never
	}
	if p.live.openPings--; p.live.openPings == 0 {
		p.live.allAnsweredAt, p.live.mailboxSuspectAt = now, mono.Never
		e.wake(e.deadline(p))
	}
}

// oldestPingAt returns when the first open PING was sent or, if that is not known, the last
// one.
func (p *peer) oldestPingAt() mono.Time {
	if p.live.firstPingAt == mono.Never {
		return p.live.lastPingAt
	}
	return p.live.firstPingAt
}
