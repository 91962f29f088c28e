package node

import "github.com/zyremesh/go-zyre/internal/base/mono"

// This file decides whether a peer has left without GOODBYE, and how long its session waits for a lost
// connection.
//
// The end of one connection says little. A living peer replaces its mailbox, a handshake times out, and a
// middlebox closes what it likes, while the HELLO that explains it may arrive seconds later. Only a process
// that exits closes both connections. A node that abandons a connection but keeps the session also
// resets it (see Close.Reset), so that two such ends in a row do not look like an exit either.

// departure is the evidence that a peer has left.
type departure struct {
	closedMailbox bool // the peer has closed our last mailbox cleanly; valid in sessionResuming
	closedInbound bool // it has closed its own mailbox cleanly, and has not sent on another since
	// isReportedGone is true if its last relay has reported it gone, and it has neither resumed nor
	// answered a PING since.
	isReportedGone bool
	old            oldBeacons
	// hasSlept is true if this node has slept during the session, so that the peer may have timed it out.
	hasSlept bool
}

// isCleanClose reports whether the peer itself has closed a connection on the given path. A relayed
// connection also closes cleanly when the relay exits, so only the relay's report counts there.
func isCleanClose(in *Lost, path Path) bool { return !in.Broken && path != Relayed }

// hasLeft reports whether the process of the visible peer p seems to have exited.
func (p *peer) hasLeft() bool {
	d := &p.departure
	hasClosedOne := d.closedMailbox || d.closedInbound
	hasLostBoth := p.session == sessionResuming && p.recv.link == 0
	return d.isReportedGone || (hasClosedOne && hasLostBoth)
}

// outlastsOutages reports whether p's session waits for lost connections until it expires. Other
// sessions wait for about a second: they would probably have lost messages, or the peer has left.
func (p *peer) outlastsOutages() bool { return p.visible() && p.isLossless() && !p.hasLeft() }

// testOtherConnection sends something on the connection that is left of p's session. If p has exited, its
// host answers with a reset, in case the first one was lost.
func (e *Engine) testOtherConnection(now mono.Time, p *peer, fx *Effects) {
	switch {
	case !p.outlastsOutages():
	case p.canSend():
		e.suspectMailbox(now, p, fx)
	case p.departure.closedMailbox:
		e.reportAck(now, p, "", fx)
	}
}

// graceStart returns when the short wait for a connection begins that was lost at the given time. A lossless
// session was not in doubt until it had lost both.
func (p *peer) graceStart(lostAt mono.Time) mono.Time {
	if !p.isLossless() || p.session != sessionResuming || p.recv.linkLostAt == mono.Never {
		return lostAt
	}
	return max(p.deadlines.mailboxLostAt, p.recv.linkLostAt)
}

// resumeDeadline returns when p exits unless a new mailbox connects, or mono.Never outside sessionResuming.
func (p *peer) resumeDeadline(t timing) mono.Time {
	lostAt := p.deadlines.mailboxLostAt
	grace := p.scaledTimeout(resumeTimeout, dialRoundTrips)
	if !p.outlastsOutages() {
		return p.graceStart(lostAt).Add(grace)
	}
	outageBegan := lostAt.Min(p.outageBeganBy(p.liveness.lastHeard, t))
	return max(lostAt.Add(grace), p.extendForContact(outageBegan.Add(p.outageTimeout(t.cfg)), t.cfg))
}

// inboundDeadline returns by when p must replace its lost connection to us, or mono.Never. The session
// stays in its state meanwhile, and ends at the deadline: see restartSession.
func (p *peer) inboundDeadline(cfg *Config) mono.Time {
	lostAt := p.recv.linkLostAt
	if p.outlastsOutages() {
		return p.extendForContact(lostAt.Add(p.outageTimeout(cfg)), cfg)
	}
	if p.hello.unconfirmed {
		return lostAt.Add(inboundGrace)
	}
	grace := p.scaledTimeout(inboundGrace, dialRoundTrips)
	if p.path.inbound == Relayed && p.canSend() && p.mailbox.awaitsResumeAck {
		// This node has failed over first. The peer follows when its own PING stays unanswered.
		grace += p.scaledTimeout(failoverGrace, dialRoundTrips)
	}
	return p.graceStart(lostAt).Add(grace)
}
