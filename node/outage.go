package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
)

// A lossless session survives every outage that is shorter than Config.Expired. A healthy peer is silent
// between PINGs too, so the timeout counts from the latest time at which the outage can have begun, and not
// from the last message. It then allows for the retransmission or redial that ends the outage.

// outageGap is the silence that suggests an outage. A go-zyre node that does not read still sends PINGs.
const outageGap = keepAliveInterval * 5 / 4

// outageTimeout returns how long after the start of an outage p's lossless session ends.
func (e *Engine) outageTimeout(p *peer) time.Duration {
	recovery := min(2*e.answerGrace(p), e.cfg.Expired/3)
	return e.cfg.Expired + recovery
}

// outageBeganBy returns when the first beacon or PING that is missing after lastHeard was due.
func (e *Engine) outageBeganBy(p *peer, lastHeard mono.Time) mono.Time {
	pingAt := lastHeard.Add(e.quietBeforePing(p))
	beaconAt := p.liveness.lastBeacon.Add(max(e.cfg.Interval, p.liveness.beaconGap))
	if beaconAt < lastHeard {
		return pingAt // the beacons stopped while the connections worked
	}
	return beaconAt.Min(pingAt)
}

// quietBeforePing returns the longest silence of a healthy session with p.
func (e *Engine) quietBeforePing(p *peer) time.Duration {
	longest := e.pingIntervalTo(p)
	if p.pings.unanswered > 0 {
		return min(p.pings.silenceBefore, longest)
	}
	return longest
}

// expiresAt returns when the session of the connected peer p ends, unless something arrives from it.
func (e *Engine) expiresAt(p *peer) mono.Time {
	since := e.silentSince(p)
	if !p.isLossless() {
		return since.Add(e.cfg.Expired)
	}
	return e.outageBeganBy(p, since).Add(e.outageTimeout(p))
}

// extendForOutage gives p more time to accept data while the path to it seems to drop packets. Expired
// then applies instead of SlowPeer.
func (e *Engine) extendForOutage(now mono.Time, p *peer) {
	if p.isConnected() && now.Sub(p.pathWorkedAt(now)) > outageGap {
		p.mailbox.outageExtendedAt = now
	}
}

// pathWorkedAt returns the time of the last sign that p receives our packets. Beacons also arrive during a
// one-way outage, so they count only while senders are blocked, and cannot wait for the doubt to end.
func (p *peer) pathWorkedAt(now mono.Time) mono.Time {
	b := p.mailbox
	reportedAt := b.reportedAt()
	blocksSenders := b.queue.hasRefused || b.credit.refusedAt != mono.Never
	givesSigns := p.profile.isGoZyre || len(p.addrs.beacons) > 0
	switch {
	case blocksSenders && !givesSigns:
		return now
	case blocksSenders:
		return max(reportedAt, p.liveness.lastHeard, p.liveness.lastBeacon)
	case p.isLossless():
		return reportedAt // it sends reports on this very connection, even while it does not read
	}
	return max(reportedAt, p.liveness.lastHeard)
}

// isUnreachable reports whether the reports of a lossless session have stopped, which a slow reader would still send.
func (p *peer) isUnreachable(now mono.Time) bool {
	return p.isLossless() && now.Sub(p.mailbox.reportedAt()) > outageGap
}

// reportedAt returns when the last report of any kind arrived on b.
func (b *mailbox) reportedAt() mono.Time { return max(b.ackReportedAt, b.readingReportedAt) }
