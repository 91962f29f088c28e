package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	// maxLag caps the round-trip latency that timeouts allow for, so that a peer cannot extend its
	// timeouts by replying late.
	maxLag = 2 * time.Second
	// dialRoundTrips is how many round trips a new connection may take until its HELLO arrives. TCP
	// and CURVE need four and a half.
	dialRoundTrips = 7
	// progressSuffix is the suffix of an acknowledgment that reports progress.
	progressSuffix = ",moving"
)

// roundTrips holds measurements of the round-trip latency to a peer. They are 0 before the first.
type roundTrips struct {
	last time.Duration // the latest measurement
	// sustained is the smaller of the last two measurements, and at most maxLag. A single slow answer
	// means that the peer was busy, and not that it is far away.
	sustained time.Duration
	// crowded is the latency that many leaves can cause at any moment, for a session of which one end is a leaf.
	// For other peers, it is zero once they have entered: see allowForLateAnswer.
	crowded time.Duration
}

// measured records a round trip.
func (l *roundTrips) measured(rtt time.Duration) {
	l.sustained = min(rtt, l.last, maxLag)
	l.last = rtt
}

// connected records the round trip of a handshake, if it is known. Unlike a PING's, it is trusted
// without a second sample.
func (l *roundTrips) connected(rtt time.Duration) {
	if rtt > 0 {
		l.last = rtt
		l.measured(rtt)
	}
}

// leaveDeadline returns how long to wait for the rest of the stream of a peer that is leaving.
func (p *peer) leaveDeadline(now mono.Time, cfg *Config) mono.Time {
	return max(now.Add(p.scaledTimeout(leaveGrace, 2)), p.recv.partArrivedAt.Add(cfg.Evasive))
}

// receiving handles a part of a message, which is a sign of life. The peer's PING waits behind that
// message, so this node sends an unsolicited acknowledgment.
func (e *Engine) receiving(now mono.Time, in *Receiving, fx *Effects) {
	p := e.links.sessionPeer(in.Link)
	if p == nil || !p.recv.helloReceived {
		return
	}
	p.recv.partArrivedAt = now
	p.recv.resumes.partArrived = true
	p.recordAlive(now, e.cfg, fx)
	e.acknowledgeProgress(now, p, fx)
}

// acknowledgeProgress notifies p, at a limited rate, that its messages are being received.
func (e *Engine) acknowledgeProgress(now mono.Time, p *peer, fx *Effects) {
	isDue := now.Sub(p.recv.progressAckedAt) >= min(silentAfter, e.cfg.Evasive)/2
	switch {
	case p.isLossless():
		if isDue {
			p.recv.progressAckedAt = now
			e.reportAck(now, p, progressSuffix, fx)
		}
	case !p.visible() || !p.canSend() || p.mailbox.queue.msgs > 0:
	case now.Sub(p.mailbox.queue.lastAddedAt) >= keepAliveInterval:
		e.ping(now, p, fx)
	}
}
