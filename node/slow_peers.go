package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	slowPenaltyFactor = 10                     // an overflow is remembered for this many times Config.SlowPeer
	slowFactor        = 10                     // each overflow divides the next timeout by this
	minSlowTimeout    = 100 * time.Millisecond // the minimum timeout
	// retryGap is how long a refused message counts as waiting. The driver offers it again at least once a second.
	retryGap = 2 * time.Second
)

// slowPeers holds the peers that were disconnected because they stopped reading. They may reconnect
// immediately, and must not block shouts for as long again.
type slowPeers map[zre.ID]*slowPeer

type slowPeer struct {
	timeout time.Duration // how long a full queue may hold up a shout
	until   mono.Time     // when the entry is forgotten
}

// overflowed records that a peer was closed. If there is no room for another entry, the peer gets
// the default timeout again.
func (s slowPeers) overflowed(now mono.Time, id zre.ID, cfg *Config) {
	timeout := s.timeout(now, id, cfg)
	for other, p := range s { // in any order
		if now >= p.until {
			delete(s, other)
		}
	}
	if _, known := s[id]; known || len(s) < cfg.Limits.Peers {
		s[id] = &slowPeer{max(timeout/slowFactor, min(minSlowTimeout, cfg.SlowPeer)), now.Add(slowPenaltyFactor * cfg.SlowPeer)}
	}
}

// timeout returns how long the queue to a peer may be full while a shout waits.
func (s slowPeers) timeout(now mono.Time, id zre.ID, cfg *Config) time.Duration {
	if p, ok := s[id]; ok && now < p.until {
		return p.timeout
	}
	return cfg.SlowPeer
}

// limitDelay is called when a message of size bytes must wait for p, and so delays other peers. Even in an
// outage, p is then closed after SlowPeer without progress, or earlier if it has overflowed before.
func (e *Engine) limitDelay(now mono.Time, p *peer, size int) {
	b := p.mailbox
	b.delayedOthersAt = now
	timeout := e.slowPeers.timeout(now, p.id, e.cfg)
	switch {
	case !p.acceptsMessages():
		return // the session is resuming or changing paths, and both have their own timeout
	case !b.queue.hasRoom(size, &e.cfg.Limits):
		if b.queue.blocked.since == mono.Never {
			b.queue.blocked = blockedShout{since: now, bytes: size, timeout: timeout}
		}
	case now.Add(timeout) < b.credit.shoutDeadline:
		b.credit.shoutDeadline = now.Add(timeout)
		b.credit.shoutTimeout = timeout
	}
	e.ticks.markActive(p, b.overflowAt(e.cfg))
}

// delaysNobody is called when a message must wait for b, but has no other reachable receiver. That stops the
// timeouts of limitDelay: if this node's own link is down, the peer that recovers last must get its full time.
func (b *mailbox) delaysNobody(now mono.Time) {
	if now.Sub(b.delayedOthersAt) > retryGap {
		b.queue.blocked.since = mono.Never
		b.credit.shoutDeadline = mono.Never
	}
}

// postponeDelayLimit keeps the timeouts of limitDelay from expiring after the sender has given up, because closing
// the peer would free nothing. They expire soon after the next message is refused. b may be nil.
func (b *mailbox) postponeDelayLimit(now mono.Time) {
	if b != nil && now.Sub(b.delayedOthersAt) > retryGap {
		blocked := &b.queue.blocked
		blocked.since = max(blocked.since, now.Add(retryGap-blocked.timeout))
		b.credit.shoutDeadline = max(b.credit.shoutDeadline, now.Add(retryGap))
	}
}
