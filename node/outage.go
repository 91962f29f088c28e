package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// A lossless session survives every outage that is shorter than Config.Expired. A healthy peer is silent
// between PINGs too, so the timeout counts from the latest time at which the outage can have begun, and not
// from the last message. It then allows for the retransmission or redial that ends the outage.

// outageGap is the silence that suggests an outage. A go-zyre node that does not read still sends PINGs.
const outageGap = keepAliveInterval * 5 / 4

// outageTimeout returns how long after the start of an outage p's lossless session ends.
func (p *peer) outageTimeout(cfg *Config) time.Duration {
	recovery := min(2*p.answerGrace(cfg), cfg.Expired/3)
	return cfg.Expired + recovery
}

// outageBeganBy returns when the first beacon or PING that is missing after lastHeard was due.
func (p *peer) outageBeganBy(lastHeard mono.Time, t timing) mono.Time {
	pingAt := lastHeard.Add(p.quietBeforePing(t))
	beaconAt := p.liveness.lastBeacon.Add(max(t.cfg.Interval, p.liveness.beaconGap))
	if beaconAt < lastHeard {
		return pingAt // the beacons stopped while the connections worked
	}
	return beaconAt.Min(pingAt)
}

// quietBeforePing returns the longest silence of a healthy session with p.
func (p *peer) quietBeforePing(t timing) time.Duration {
	longest := p.pingInterval(t)
	if p.pings.unanswered > 0 {
		return min(p.pings.silenceBefore, longest)
	}
	return longest
}

// expiresAt returns when the session of the connected peer p ends, unless something arrives from it.
func (p *peer) expiresAt(t timing) mono.Time {
	since := p.silentSince()
	if !p.isLossless() {
		return since.Add(t.cfg.Expired)
	}
	return p.extendForContact(p.outageBeganBy(since, t).Add(p.outageTimeout(t.cfg)), t.cfg)
}

// forgetAt returns when to remove p, which has not entered. If p may have entered, its session must survive an
// outage like any other, however long the two nodes took to connect.
func (p *peer) forgetAt(cfg *Config) mono.Time {
	seenAt := max(p.liveness.lastHeard, p.addrs.lastSeen())
	if !p.mayHaveEnteredUs() || p.liveness.isTurnedDown {
		return seenAt.Add(cfg.Expired)
	}
	outageBeganBy := max(seenAt, p.liveness.lastBeacon, p.liveness.lastContact).Add(cfg.Evasive)
	return outageBeganBy.Add(p.outageTimeout(cfg))
}

// extendForOutage gives p more time to accept data while the path to it seems to drop packets. Expired
// then applies instead of SlowPeer, unless a message for other peers is waiting for p: see slow_peers.go.
func (p *peer) extendForOutage(now mono.Time, cfg *Config) {
	if p.isConnected() && now.Sub(p.pathWorkedAt(now, cfg)) > outageGap {
		p.mailbox.outageExtendedAt = now
		if p.isLossless() {
			p.mailbox.outageContactAt = p.contactAt()
		}
	}
}

// pathWorkedAt returns the time of the last sign that p receives our packets. Beacons also arrive during a
// one-way outage, so they count only for a peer without reports, and only while it blocks senders.
func (p *peer) pathWorkedAt(now mono.Time, cfg *Config) mono.Time {
	b := p.mailbox
	reportedAt := b.reportedAt()
	blocksSenders := b.queue.hasRefused || b.credit.refusedAt != mono.Never
	givesSigns := p.profile.isGoZyre || len(p.addrs.beacons) > 0
	grace := p.answerGrace(cfg)
	ignoresPing := p.pings.isOverdue(now, grace) && p.isSilentFor(now, grace) && !p.recv.paused
	switch {
	case p.awaitsOnlyCredit() && !ignoresPing:
		return now
	case p.isLossless() && b.credit.refusedAt != mono.Never && b.unacked() > 0:
		return max(reportedAt, b.ledger.progressAt) // no report was owed before a layer sent its message
	case p.isLossless():
		return reportedAt // it sends reports on this very connection, even while it does not read
	case blocksSenders && !givesSigns:
		return now
	case blocksSenders:
		return max(reportedAt, p.liveness.lastHeard, p.liveness.lastBeacon)
	}
	return max(reportedAt, p.liveness.lastHeard)
}

// awaitsOnlyCredit reports whether a sender waits for credit from a lossless peer that has acknowledged everything.
// The peer owes no report then, so PINGs have to show whether it is reachable.
func (p *peer) awaitsOnlyCredit() bool {
	return p.isLossless() && p.canSend() && p.mailbox.credit.refusedAt != mono.Never && p.mailbox.unacked() == 0
}

// seemsReachable reports whether a message to p would probably arrive now.
func (p *peer) seemsReachable(now mono.Time) bool {
	if !p.isConnected() || p.liveness.state != StateReady {
		return false
	}
	isAckOverdue := p.mailbox.unacked() > 0 && now.Sub(p.mailbox.ledger.progressAt) > outageGap
	return !isAckOverdue || !p.isUnreachable(now)
}

// isUnreachable reports whether the reports of a lossless session have stopped, which a slow reader would still send.
func (p *peer) isUnreachable(now mono.Time) bool {
	return p.isLossless() && now.Sub(p.mailbox.reportedAt()) > outageGap
}

// reportedAt returns when the last report of any kind arrived on b.
func (b *mailbox) reportedAt() mono.Time { return max(b.ackReportedAt, b.readingReportedAt) }
