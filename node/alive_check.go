package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// aliveCheckInterval is the minimum time between two PINGs that CheckAlive sends to one peer.
const aliveCheckInterval = 100 * time.Millisecond

// aliveCheck is the latest test of a peer by CheckAlive. All callers share it.
type aliveCheck struct {
	isPending  bool      // the peer has sent nothing since startedAt
	startedAt  mono.Time // longAgo before the first
	answeredAt mono.Time // when the peer last passed a check; longAgo before the first
}

// answer records a sign of life.
func (c *aliveCheck) answer(now mono.Time) {
	if c.isPending {
		c.isPending = false
		c.answeredAt = now
	}
}

// CheckAlive tests a peer without waiting for Config.Evasive to pass. It sends a PING, and the peer
// becomes EVASIVE and SILENT unless something arrives from it. While its connection is being redialed,
// the dial takes the place of the PING.
//
// Call it repeatedly until isDecided is true. The state is then Ready if the peer has passed a check at
// the time since or later, Silent, or Exit if it is not connected. However often it is called, it sends
// a peer at most ten PINGs per second, and none while one is unanswered.
func (e *Engine) CheckAlive(now Time, id zre.ID, since Time, fx *Effects) (state State, isDecided bool) {
	if id == e.cfg.ID {
		return Ready, true
	}
	p := e.peers.get(id)
	if p == nil || !p.visible() || e.closing() {
		return Exit, true
	}
	check := &p.liveness.check
	if p.recv.paused && now.Sub(check.startedAt) >= p.answerGrace(e.cfg) {
		check.answer(now) // the connection was not reset, and the answer may be among the unread messages
	}
	switch {
	case p.liveness.state == StateSilent:
		return Silent, true
	case check.answeredAt >= since:
		return Ready, true
	case now.Sub(check.startedAt) >= aliveCheckInterval:
		e.startAliveCheck(now, p, fx)
	}
	return p.liveness.state, false
}

// startAliveCheck starts a check of p, unless one is in progress. A session that has resumed during a
// check may have no PING outstanding, and then gets another.
func (e *Engine) startAliveCheck(now mono.Time, p *peer, fx *Effects) {
	needsPing := p.canSend() && p.pings.unanswered == 0
	if p.liveness.check.isPending && !needsPing {
		return
	}
	p.liveness.check.isPending = true
	p.liveness.check.startedAt = now
	if needsPing {
		e.ping(now, p, fx)
	}
	if !p.removed {
		e.ticks.markActive(p, e.deadline(p))
	}
}

// evasiveAt returns the time from which p's silence counts against it.
func (p *peer) evasiveAt(cfg *Config) mono.Time {
	at := p.liveness.lastHeard.Add(cfg.Evasive)
	if !p.liveness.check.isPending {
		return at
	}
	expectedAt := p.liveness.lastHeard
	if !p.isLossless() {
		// If its application is slow, p does not read the PING, and only its keep-alives show that it runs.
		expectedAt = expectedAt.Add(keepAliveInterval)
	}
	return at.Min(max(p.liveness.check.startedAt, expectedAt))
}
