package node

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// rivalTimeout is how long a rival that sends no further HELLO keeps its place in a full rivalLog.
const rivalTimeout = time.Minute

// A rival is a run of a node whose HELLO is refused, because a connected peer has its ID with another key.
// It is either a clone of that peer, or the peer itself after a restart with a new key.
type rival struct {
	id          zre.ID
	key         curve.Key
	incarnation uint64
}

type rivalRecord struct {
	rival
	firstAt, lastAt mono.Time // its HELLOs
	isClone         bool
}

// rivalLog distinguishes clones from restarts. It has at most maxRuns entries.
type rivalLog []rivalRecord

// see records a HELLO of r, and reports whether r is a clone: the peer with its ID has answered a PING
// that was sent after r's first HELLO, so both run at the same time. pings belongs to that peer.
func (l *rivalLog) see(now mono.Time, r rival, pings *pingTracker) (isClone bool) {
	i := slices.IndexFunc(*l, func(known rivalRecord) bool { return known.rival == r })
	if i < 0 {
		l.add(now, r)
		return false
	}
	known := &(*l)[i]
	known.lastAt = now
	isLastAnswered := pings.unanswered == 0 && pings.allAnsweredAt >= pings.lastAt
	if isLastAnswered && pings.lastAt >= known.firstAt {
		known.isClone = true
	}
	return known.isClone
}

// add evicts no active rival. Otherwise, the many clones of one image would evict each other in turn.
func (l *rivalLog) add(now mono.Time, r rival) {
	*l = slices.DeleteFunc(*l, func(known rivalRecord) bool { return now.Sub(known.lastAt) > rivalTimeout })
	if len(*l) < maxRuns {
		*l = append(*l, rivalRecord{rival: r, firstAt: now, lastAt: now})
	}
}
