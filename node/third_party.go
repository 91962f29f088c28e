package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// The inbox of a third-party peer is a libzmq ROUTER. When a second connection arrives with our identity,
// it closes the first, and discards whatever it has not read from it. So even a dial does harm, and such
// a peer is never dialed beside a mailbox that may still work.
//
// The peer also cannot report that it reads slowly, and one PING would wait behind everything in the
// socket buffers. Bursts are therefore interspersed with PINGs, whose answers show its progress.

// pingSpacing is the largest number of whispers and shouts between two PINGs to a third-party peer. A lower
// number would not help: libzmq wakes a blocked node only when hundreds of its events have been received.
const pingSpacing = 256

// msgsBeforePing returns how many more whispers and shouts p may be sent before a PING, up to most.
func (p *peer) msgsBeforePing(most int) int {
	if p.profile.isGoZyre {
		return most
	}
	l := &p.mailbox.ledger
	return min(most, max(0, pingSpacing-int(l.sent-l.sentAtLastPing)))
}

// thirdPartyAnswered handles a PING-OK from a third-party peer, after it has been counted.
func (p *peer) thirdPartyAnswered(now mono.Time) {
	b := p.mailbox
	if p.pings.unanswered > 0 {
		b.progressReportedAt = now
		b.queue.msgsUntilPing = b.queue.msgs // the next PING may be anywhere in the queue
	}
	if b.queue.msgs > 0 {
		b.readingReportedAt = now
	}
}

// sendFirstPing finds out whether a third-party peer that has just entered answers PING. Later, it may be
// paused or have a backlog, and its silence would then look like that of a peer that never answers.
func (e *Engine) sendFirstPing(now mono.Time, p *peer, fx *Effects) {
	if p.isThirdParty() && !p.pings.hasAnswered && !e.skipsFirstPing {
		e.pingOnce(now, p, fx)
	}
}

// seemsToLackPing reports whether p has never answered a PING, although a slow reader would have reached
// the first one by now. A peer that has sent no beacon since then may be suspended, so it gets longer.
func (p *peer) seemsToLackPing(now mono.Time, cfg *Config) bool {
	if p.profile.isGoZyre || p.pings.hasAnswered || p.pings.unanswered == 0 {
		return false
	}
	sentAt := p.mailbox.queue.pingSentAt()
	longest := min(cfg.SlowPeer, cfg.Expired) / 2 // before the flush gives up
	backlog := time.Duration(min(p.mailbox.unacked(), pingSpacing))
	dueAt := sentAt.Add(p.answerGrace(cfg)/2 + longest/pingSpacing*backlog)
	mayBeSuspended := len(p.addrs.beacons) > 0 && max(p.liveness.lastBeacon, p.liveness.lastHeard) < dueAt
	return now >= sentAt.Add(longest) || (now >= dueAt && !mayBeSuspended)
}

// isThirdPartyMailboxDead reports whether there is evidence that p's mailbox leads to an address that p
// has left for the address to. An outage is not evidence, because TCP recovers from it or reports an
// error. Neither is a PING that may wait behind messages.
func (p *peer) isThirdPartyMailboxDead(now mono.Time, to netip.AddrPort, cfg *Config) bool {
	ignoresPing := p.mailbox.unacked() == 0 && p.pings.isOverdue(now, cfg.Evasive)
	return ignoresPing && p.hasMoved(now, to, cfg)
}

// cancelTakeover cancels the replacement of a third-party peer's mailbox, which seems to work again. Once
// the replacement has connected, it is too late.
func (t *linkTable) cancelTakeover(p *peer, host *localHost, fx *Effects) {
	if p.isThirdParty() && !host.hasLostLocalAddr(p.mailbox) {
		t.dropReplacement(p, "the current connection has recovered", fx)
	}
}

// thirdPartyReconnected ends the wait for a third-party peer whose connection to us broke, if l is its
// new one. libzmq reconnects without sending anything, so the next message may take seconds.
func (e *Engine) thirdPartyReconnected(l *inbound) {
	p := e.peers.get(l.id)
	if p != nil && p.visible() && !p.profile.isGoZyre && p.key == l.key {
		p.recv.linkLostAt = mono.Never
	}
}

// isThirdParty reports whether p is connected, and runs another implementation.
func (p *peer) isThirdParty() bool { return p.isConnected() && !p.profile.isGoZyre }

// isThirdPartyInbox reports whether a third-party peer other than id is connected at addr.
func (e *Engine) isThirdPartyInbox(addr netip.AddrPort, id zre.ID) bool {
	if !addr.IsValid() || e.ports.free(addr.Port(), id) {
		return false
	}
	return slices.ContainsFunc(e.peers.sorted, func(q *peer) bool { return q.id != id && q.isThirdParty() && q.mailbox.remote == addr })
}

// cancelDialsTo cancels the dials of other peers that may still arrive at the inbox of p, which has just
// entered. Its predecessor at the same address, for example, is redialed until it expires.
func (e *Engine) cancelDialsTo(now mono.Time, p *peer, fx *Effects) {
	if !p.isThirdParty() || e.ports.free(p.mailbox.remote.Port(), p.id) {
		return
	}
	const why = "another peer is at that address"
	for _, q := range slices.Clone(e.peers.sorted) {
		b := q.mailbox
		if b != nil && !b.open && e.links.isLive(b) && containsAddr(b.endpoints, p.mailbox.remote) {
			e.lost(now, &Lost{Link: b.link, Why: why}, fx)
			fx.Closes = append(fx.Closes, Close{Link: b.link, Reason: why})
		}
	}
}

// mayReachThirdParty reports whether a dial of s may arrive at the inbox of p, a third-party peer.
func (s *staticEndpoint) mayReachThirdParty(p *peer) bool {
	if !p.isThirdParty() {
		return false
	}
	isInbox := func(addr netip.Addr) bool {
		to := netip.AddrPortFrom(addr, s.endpoint.Port)
		return p.mayBeAt(to) || containsAddr(p.addrs.offered, to)
	}
	if s.isName() {
		return slices.Contains(p.addrs.offered, s.endpoint) || slices.ContainsFunc(s.addrs.all, isInbox)
	}
	return isInbox(addrOf(s.endpoint).Addr())
}
