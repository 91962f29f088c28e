package node

import "github.com/zyremesh/go-zyre/internal/base/mono"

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
func (p *peer) isFailing(now mono.Time, cfg *Config) bool {
	isSuspectOverdue := p.isMailboxSuspect() && p.pings.isOverdue(now, p.answerGrace(cfg))
	return p.session == sessionResuming || p.liveness.state != StateReady || isSuspectOverdue
}

// releaseNames is like release for the host names that have led to p, whose connection is failing.
func (t staticTable) releaseNames(now mono.Time, p *peer) []*staticEndpoint {
	names := t.releaseIf(p, (*staticEndpoint).isName)
	for _, s := range names {
		if isNewFailure := now.Sub(s.dialAt) > staticBackoff.Max; isNewFailure {
			s.backoff = dialBackoff.First
		}
	}
	return names
}
