package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	slowPenaltyFactor = 10                     // an overflow is remembered for this many times Config.SlowPeer
	slowFactor        = 10                     // each overflow divides the next timeout by this
	minSlowTimeout    = 100 * time.Millisecond // the minimum timeout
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
