package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// tickPeer handles p's expired timers. It may remove p.
func (e *Engine) tickPeer(now mono.Time, p *peer, fx *Effects) {
	if now >= p.deadlines.goneCheck && e.tickReportedGone(now, p, fx) {
		return
	}
	p.extendForOutage(now, e.cfg)
	p.mailbox.postponeDelayLimit(now)
	switch {
	case now >= p.deadlines.leave:
		if p.visible() && p.isLossless() {
			fx.Truncated = append(fx.Truncated, p.id) // only its beacon has arrived, and not its GOODBYE
		}
		e.removePeer(now, p, ReasonGoodbye, fx)
	case now >= p.resumeDeadline(e.timing()) && p.outlastsOutages():
		e.removePeer(now, p, ReasonExpired, fx)
	case now >= p.resumeDeadline(e.timing()):
		e.removePeer(now, p, ReasonClosed, fx)
	case p.canSend() && now >= p.mailbox.overflowAt(e.cfg):
		e.closeStalledPeer(now, p, fx)
	case p.canSend() && p.mailbox.ledger.futile.exhausted:
		fx.note(p.id, "the peer can be reached, but messages to it do not arrive: the MTU may be too large", "")
		e.removePeer(now, p, ReasonExpired, fx)
	case now >= p.inboundDeadline(e.cfg):
		e.restartSession(now, p, fx)
	case p.session == sessionResuming:
		e.tickResuming(now, p, fx)
	case p.session == sessionOpen:
		e.tickSilence(now, p, fx)
		e.releaseHeld(now, p, fx)
	default:
		e.tickNotEntered(now, p, fx)
	}
	if !p.removed {
		e.reportIfDue(now, p, fx)
		e.tickSuspicion(now, p, fx)
		e.resolveAgain(now, p)
	}
	if !p.removed {
		e.tickPaths(now, p, fx)
	}
}

// closeStalledPeer disconnects a peer whose mailbox has accepted no data for too long, and blames either
// the network or the peer.
func (e *Engine) closeStalledPeer(now mono.Time, p *peer, fx *Effects) {
	isOutage := p.mailbox.outageExtendedAt == now && p.isSilentFor(now, e.cfg.Expired)
	if isOutage {
		e.removePeer(now, p, ReasonExpired, fx)
		return
	}
	e.closeSlowPeer(now, p, fx)
}

// closeSlowPeer disconnects a peer that has accepted no data for too long.
func (e *Engine) closeSlowPeer(now mono.Time, p *peer, fx *Effects) {
	timeout := e.cfg.SlowPeer
	switch b := p.mailbox; {
	case now >= b.queue.blocked.deadline():
		timeout = b.queue.blocked.timeout
	case now >= b.credit.shoutDeadline:
		timeout = b.credit.shoutTimeout
	}
	why := "peer is not reading data"
	if !p.isConnected() || (p.isLossless() && p.mailbox.outageExtendedAt == now) {
		why = "the queue is full, and the peer cannot be reached"
	}
	fx.note(p.id, why, timeout.String())
	e.slowPeers.overflowed(now, p.id, e.cfg)
	e.removePeer(now, p, ReasonOverflow, fx)
}

// restartSession ends the session of a peer whose connection to us broke and was not replaced in time,
// and dials it again. The peer has forgotten this node, or is about to exit.
func (e *Engine) restartSession(now mono.Time, p *peer, fx *Effects) {
	last := p.mailbox
	e.links.dropMailbox(last, "peer has stopped sending", fx)
	p.mailbox = nil
	e.endSession(now, p, ReasonClosed, last, fx)
	p.requestDial(now)
	e.tickDial(now, p, fx)
}

// tickSilence handles the silence of an entered peer. RFC 36, "The PING Command": after
// Evasive it is sent a PING, and after Expired it is gone.
func (e *Engine) tickSilence(now mono.Time, p *peer, fx *Effects) {
	if p.recv.paused {
		p.liveness.lastHeard = now // this node does not read the peer's messages
		if now >= p.liveness.keepAliveAt {
			e.keepPausedAlive(now, p, fx)
		}
	}
	p.dial.resetBackoff(now)
	quiet := now.Sub(p.silentSince())
	if now >= p.expiresAt(e.timing()) {
		e.removePeer(now, p, ReasonExpired, fx)
		return
	}
	e.tickDial(now, p, fx) // before the next PING, which restarts the wait for an answer
	e.pingIfLeftAddr(now, p, fx)
	if p.needsPing(now, quiet, e.timing()) {
		e.ping(now, p, fx)
	}
	e.tickOldGoodbye(now, p, fx)
	p.reportSilence(now, e.cfg, fx)
}

// reportSilence reports EVASIVE and SILENT when they are due.
func (p *peer) reportSilence(now mono.Time, cfg *Config, fx *Effects) {
	grace := p.answerGrace(cfg)
	answerDueSince := p.answerDueSince(cfg)
	if now >= answerDueSince.Add(grace/2) && p.liveness.state == StateReady {
		p.liveness.state = StateEvasive
		fx.Events = append(fx.Events, Event{Kind: Evasive, Peer: p.id, Name: p.profile.name})
	}
	if now >= answerDueSince.Add(grace) && p.liveness.state == StateEvasive {
		p.liveness.state = StateSilent
		fx.Events = append(fx.Events, Event{Kind: Silent, Peer: p.id, Name: p.profile.name})
	}
}

// needsPing reports whether a PING to p is due. quiet is how long p has been silent.
func (p *peer) needsPing(now mono.Time, quiet time.Duration, t timing) bool {
	if now >= p.keepAliveDue(t.cfg) {
		return true
	}
	if p.pings.unanswered == 0 {
		return now >= p.pingDue(t) || p.departure.old != oldBeacons{}
	}
	isRepeatDue := quiet >= t.cfg.Evasive && now >= p.pings.lastAt.Add(t.cfg.Evasive)
	return isRepeatDue && p.mailbox.queue.msgsUntilPing == 0
}

// silentSince returns when p's silence began. While a PING waits in the queue for the network,
// p cannot answer it, so that time does not count.
func (p *peer) silentSince() mono.Time {
	if p.pings.unanswered == 0 || !p.canSend() {
		return p.liveness.lastHeard
	}
	return max(p.liveness.lastHeard, p.mailbox.queue.pingSentAt().Add(-p.pings.silenceBefore))
}

// answerDueSince returns the time since which p has owed an answer, or mono.Never if no PING is
// outstanding.
func (p *peer) answerDueSince(cfg *Config) mono.Time {
	at := p.evasiveAt(cfg)
	switch {
	case p.session == sessionResuming:
		return max(at, p.deadlines.mailboxLostAt) // the redial takes the place of a PING
	case !p.canSend():
		return at
	case p.pings.unanswered == 0:
		return mono.Never
	}
	return max(at, p.mailbox.queue.pingSentAt())
}

// answerGrace returns the time from a PING to SILENT.
func (p *peer) answerGrace(cfg *Config) time.Duration {
	return min(p.retryTimeout(min(silentAfter, cfg.Evasive), 3), (cfg.Expired-cfg.Evasive)/2)
}

// tickNotEntered handles a peer that has not entered. It sends HELLO again if the peer does not
// answer, and forgets the peer if nothing is received from it.
func (e *Engine) tickNotEntered(now mono.Time, p *peer, fx *Effects) {
	if now >= p.forgetAt(e.cfg) {
		e.removePeer(now, p, ReasonExpired, fx)
		return
	}
	e.allowForLateAnswer(p)
	if now >= p.helloDeadline() {
		e.repeatHello(now, p, fx)
	}
	e.tickDial(now, p, fx)
}

// deadline returns when to check p next.
func (e *Engine) deadline(p *peer) mono.Time {
	at := p.deadlines.leave.Min(p.deadlines.goneCheck).Min(p.recv.acks.dueAt)
	if p.session == sessionResuming {
		return at.Min(p.resumingDeadline(e.timing()))
	}
	at = at.Min(p.dial.nextAt).Min(p.inboundDeadline(e.cfg)).Min(p.ackDeadline())
	if p.canSend() {
		at = at.Min(p.mailbox.overflowAt(e.cfg)).Min(p.pathDeadline(e.cfg))
	}
	switch {
	case !p.visible():
		at = at.Min(p.forgetAt(e.cfg))
		at = at.Min(p.helloDeadline())
	case p.recv.paused:
		at = at.Min(p.liveness.keepAliveAt)
	default:
		at = at.Min(p.silenceDeadline(e.timing()))
	}
	return at
}

// silenceDeadline returns when the next step of tickSilence is due.
func (p *peer) silenceDeadline(t timing) mono.Time {
	since := p.silentSince()
	at := p.expiresAt(t).Min(p.keepAliveDue(t.cfg))
	switch {
	case p.pings.unanswered == 0:
		at = at.Min(p.pingDue(t))
	case p.mailbox.queue.msgsUntilPing == 0:
		at = at.Min(max(p.pings.lastAt, since).Add(t.cfg.Evasive))
	}
	at = at.Min(p.migrateDeadline(t)).Min(p.addrCheckDeadline(t))
	if redialAt := p.redialSuspectAt(t.cfg); redialAt > t.lastTick {
		at = at.Min(redialAt)
	}
	return at.Min(p.silenceReportDue(t.cfg))
}

// silenceReportDue returns when reportSilence has something to do, or mono.Never.
func (p *peer) silenceReportDue(cfg *Config) mono.Time {
	switch p.liveness.state {
	case StateReady:
		return p.answerDueSince(cfg).Add(p.answerGrace(cfg) / 2)
	case StateEvasive:
		return p.answerDueSince(cfg).Add(p.answerGrace(cfg))
	}
	return mono.Never
}

// paused records whether the driver reads a peer's link.
func (e *Engine) paused(now mono.Time, in *Paused) {
	p := e.links.sessionPeer(in.Link)
	if p == nil {
		return
	}
	p.recv.paused = in.On
	p.liveness.lastHeard = now
	p.liveness.keepAliveAt = mono.Never
	if in.On {
		p.liveness.keepAliveAt = now.Add(keepAliveInterval)
		e.ticks.markActive(p, p.liveness.keepAliveAt)
		e.oweAck(now, p, 0, 0) // and more of them while the pause lasts
	}
}
