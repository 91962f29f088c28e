package node

import (
	"math/rand/v2"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/zre"
)

// Two leaves never connect. Normally they do not learn of each other, because they send no beacons and
// nobody passes their addresses on. But a user may configure one as a static peer, and
// a relay or gossip node may be faulty. A leaf's inbox therefore identifies itself in READY, and a leaf
// that has dialed it hangs up before HELLO. leaf_count.go and leaf_spread.go keep many leaves from
// dialing one node concurrently.

const (
	// leafRetryDelay is the time until a leaf dials a static endpoint again at which it has found a leaf.
	leafRetryDelay = 5 * time.Minute
	// listenSlack is added to a beacon interval for the beacon's delay.
	listenSlack = 250 * time.Millisecond
)

const bothLeavesText = "refused a peer that is also a leaf"

// leafState is the state machine that counts the leaves, and spreads the dials of a leaf.
type leafState struct {
	cfg *Config
	rng *rand.Rand // shared with the engine

	// For a node that is not a leaf.
	connected int             // visible peers that are leaves
	arrivals  leaves.Arrivals // whether more are on their way
	reported  int             // the number that was last sent to all of them

	// For a leaf.
	settledAt  mono.Time        // when it has heard every node that sends beacons, unless one was lost
	answeredAt mono.Time        // when it has heard those that answer requests; not after settledAt
	meshSize   int              // how many leaves there are, according to its peers; outlasts their sessions
	deferred   []deferredBeacon // at most maxDeferredBeacons
	// others maps the leaves that it has dialed to their keys, so that hints for them are ignored until
	// they are withdrawn. It has at most Limits.Peers entries.
	others map[zre.ID]curve.Key
}

func newLeafState(cfg *Config, rng *rand.Rand) leafState {
	return leafState{cfg: cfg, rng: rng, others: map[zre.ID]curve.Key{}}
}

// announcesLeaf reports whether h comes from a leaf.
func announcesLeaf(h *zre.Hello) bool {
	value, _ := h.Headers.Get(naming.LeafHeader)
	return value != ""
}

// sendsBeacons reports whether this node announces itself. A leaf does not.
func (c *Config) sendsBeacons() bool { return c.Beacon && !c.Leaf }

// beaconWait returns how long a leaf that requests beacons waits for one. An answer needs two broadcasts to
// arrive, so the wait covers a second request.
func (c *Config) beaconWait() time.Duration {
	if c.hasSlowBeacons() {
		return firstRequestDelay + maxStagger + LowPowerInterval
	}
	return max(c.Interval, LowPowerInterval)
}

// startListening starts the time in which a new leaf waits for beacons. Its peers may use low power.
func (l *leafState) startListening(now mono.Time) {
	l.settledAt = now.Add(max(l.cfg.Interval, LowPowerInterval) + listenSlack)
	l.answeredAt = now.Add(l.cfg.beaconWait() + listenSlack)
	if l.cfg.Leaf {
		l.meshSize = l.cfg.MeshSize
	}
}

// isKnownLeaf reports whether a hint leads to a leaf that this leaf has already dialed. The key must
// match too, so that a member cannot hide another node by using its ID.
func (l *leafState) isKnownLeaf(id zre.ID, key curve.Key) bool {
	known, ok := l.others[id]
	return ok && known == key
}

// remember records a leaf that this leaf has dialed.
func (l *leafState) remember(id zre.ID, key curve.Key) {
	if len(l.others) >= l.cfg.Limits.Peers {
		clear(l.others)
	}
	l.others[id] = key
}

// forget undoes remember, after a hint or an introduction for id was withdrawn.
func (l *leafState) forget(id zre.ID) { delete(l.others, id) }
