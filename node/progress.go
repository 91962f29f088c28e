package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
)

const (
	// maxLag caps the round-trip latency that timeouts allow for, so that a peer cannot extend its
	// timeouts by replying late.
	maxLag = 2 * time.Second
	// dialRoundTrips is how many round trips a new connection may take until its HELLO arrives. TCP
	// and CURVE need four and a half.
	dialRoundTrips = 7
	// movingSuffix is the suffix of an acknowledgment that reports progress. Older releases ignore it.
	movingSuffix = ",moving"
)

// linkState holds measurements of the network path to a peer. It is kept across sessions.
type linkState struct {
	sample time.Duration // the last round trip
	// lag is the smaller one of the last two round trips. A single slow answer means that the
	// peer was held up, and not that it is far away.
	lag         time.Duration
	receivingAt mono.Time // when a part of a message last arrived
	ackedAt     mono.Time // when this node last reported that
	reportedAt  mono.Time // when this node last sent readingMsg
}

// measured records a round trip.
func (l *linkState) measured(rtt time.Duration) {
	l.lag = min(rtt, l.sample, maxLag)
	l.sample = rtt
}

// connected records the round trip of a handshake, if it is known. Unlike a PING's, it is trusted
// without a second sample.
func (l *linkState) connected(rtt time.Duration) {
	if rtt > 0 {
		l.sample = rtt
		l.measured(rtt)
	}
}

// scaledTimeout returns least, or the duration of the given number of round trips if that is longer.
func (p *peer) scaledTimeout(least time.Duration, trips int) time.Duration {
	return max(least, time.Duration(trips)*p.link.lag)
}

// inboundDeadline returns the deadline for a peer to reconnect after its connection to us has closed.
func (p *peer) inboundDeadline() mono.Time {
	if p.hello.unconfirmed {
		return p.recv.lostAt.Add(inboundGrace)
	}
	grace := p.scaledTimeout(inboundGrace, dialRoundTrips)
	if p.path.in == Relayed && p.canSend() && p.box.resumePending {
		// This node has failed over first. The peer follows when its own PING stays unanswered.
		grace += p.scaledTimeout(failoverGrace, dialRoundTrips)
	}
	return p.recv.lostAt.Add(grace)
}

// leaveDeadline returns how long to wait for the rest of the stream of a peer that is leaving.
func (e *Engine) leaveDeadline(now mono.Time, p *peer) mono.Time {
	return max(now.Add(p.scaledTimeout(leaveGrace, 2)), p.link.receivingAt.Add(e.cfg.Evasive))
}

// receiving handles a part of a message, which is a sign of life. The peer's PING waits behind that
// message, so this node sends an unsolicited acknowledgment.
func (e *Engine) receiving(now mono.Time, in *Receiving, fx *Effects) {
	l := e.ins[in.Link]
	if l == nil || l.peer == nil || l.peer.recv.link != l.link || !l.peer.recv.helloReceived {
		return
	}
	p := l.peer
	p.link.receivingAt = now
	e.recordAlive(now, p)
	e.acknowledgeProgress(now, p, fx)
}

// acknowledgeProgress notifies p, at a limited rate, that its messages are being received.
func (e *Engine) acknowledgeProgress(now mono.Time, p *peer, fx *Effects) {
	switch {
	case !p.visible() || !p.canSend() || p.box.msgs > 0:
	case p.recv.box == 0:
		if now.Sub(p.box.queuedAt) >= keepAliveInterval {
			e.ping(now, p, fx)
		}
	case now.Sub(p.link.ackedAt) >= min(silentAfter, e.cfg.Evasive)/2:
		p.link.ackedAt = now
		ack := p.ackMsg()
		ack.Node += movingSuffix
		e.sendControl(now, p, ack, fx)
	}
}

// extendForOutage gives a peer more time to accept data while neither its messages nor its beacons
// arrive. The network is down then, and Expired applies instead of SlowPeer.
func (e *Engine) extendForOutage(now mono.Time, p *peer) {
	const gap = keepAliveInterval * 5 / 4 // a node of this library that does not read still sends PINGs
	givesSigns := p.profile.sameLib || len(p.addrs.beacons) > 0
	silent := now.Sub(max(p.live.lastHeard, p.live.lastBeacon)) > gap
	if p.visible() && p.canSend() && givesSigns && silent {
		p.box.outageExtendedAt = now
	}
}
