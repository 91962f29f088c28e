package node

import (
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A static endpoint with a host name may lead elsewhere at any time. When the connection to its peer
// fails, the endpoint is therefore dialed on its own, beside the redials of the peer's last address. It
// then finds the same peer at a new address, or the node that has replaced it. A failure of that dial,
// or another node's answer, says nothing about the peer, and does not affect its session.

// isName reports whether the driver resolves s's endpoint for each dial.
func (s *staticEndpoint) isName() bool {
	_, isAddr := s.endpoint.Addr()
	return !isAddr
}

// isFailing reports whether p's mailbox is broken, or its PING is overdue.
func (e *Engine) isFailing(now mono.Time, p *peer) bool {
	isSuspectOverdue := p.isMailboxSuspect() && p.pings.isOverdue(now, e.answerGrace(p))
	return p.session == sessionResuming || p.liveness.state != StateReady || isSuspectOverdue
}

// resolveAgain schedules a dial of the host names that have led to p, if its connection is failing. It
// skips other implementations, whose inbox would close our mailbox in favor of a second connection.
func (e *Engine) resolveAgain(now mono.Time, p *peer) {
	if !p.profile.isGoZyre || !e.isFailing(now, p) {
		return
	}
	for _, s := range e.statics {
		if s.peer == p && s.isName() {
			s.peer = nil
			if isNewFailure := now.Sub(s.dialAt) > staticBackoffMax; isNewFailure {
				s.backoff = dialBackoff
			}
			e.retryStatic(now, s)
		}
	}
}

// followName moves p's failing session to the address at which the dial b of a host name has found it.
func (e *Engine) followName(now mono.Time, p *peer, b *mailbox, fx *Effects) {
	hasMoved := b.remote != p.mailbox.remote
	if hasMoved && b.key == p.key {
		e.followPeer(now, p, []zre.Endpoint{endpointOf(b.remote)}, fx)
	}
}
