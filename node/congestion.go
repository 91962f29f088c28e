package node

import (
	"math/rand/v2"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	// hungDial is the time from which a failed dial counts as unanswered, and not as rejected.
	hungDial = 4 * time.Second
	// congestedPeers is how many peers with such dials indicate a saturated link.
	congestedPeers = 3
	// maxCongestionPause limits the pause before the next dial.
	maxCongestionPause = 30 * time.Second
)

// congestionPause returns an extra wait after a dial of p has failed. If the beacons of several
// peers arrive while dials to them hang, the dials themselves may saturate the link. Spreading them
// lets some through. A HELLO from the peer still triggers an immediate dial.
func (t *peerTable) congestionPause(now mono.Time, p *peer, rng *rand.Rand) time.Duration {
	took := now.Sub(p.mailbox.dialedAt)
	p.dial.hung = took >= hungDial && !p.beaconsMissing(now, took)
	if !p.dial.hung || p.recv.helloReceived {
		return 0
	}
	hung := 0
	for _, other := range t.sorted {
		if other.dial.hung && !other.canSend() {
			hung++
		}
	}
	if hung < congestedPeers {
		return 0
	}
	return time.Duration(rng.Int64N(int64(min(time.Duration(hung)*took, maxCongestionPause))))
}
