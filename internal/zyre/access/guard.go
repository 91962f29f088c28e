package access

import (
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/zre"
)

// maxDeparted is the number of exited peers whose keys a guard remembers, because their messages may
// still be queued for the application.
const maxDeparted = 4096

// refusalBurst is the number of denials per member and verb that are logged before rate limiting
// starts.
const refusalBurst = 3

// Guard applies the current policy of one node. Its methods are safe for concurrent use and never call
// the node, so all but CheckOwn, AwaitSettled and OnChange can be used in the callbacks of Node.Handle and
// Observer. The methods that layers use accept a nil Guard.
type Guard struct {
	self    curve.Key
	policy  atomic.Pointer[Policy]
	settled chan struct{}
	settle  func()
	log     *slog.Logger // set before the first peer
	roster  Roster       // nil without a roster

	firstCheck firstCheck

	mu       sync.RWMutex
	peers    map[zre.ID]peerKey
	departed []departure // oldest first
	exits    uint64      // counts departures
	refusals loglimit.Limiter[refusalKind]

	// changing is held while watchers are called.
	changing sync.Mutex
	watchers []*func()
}

type peerKey struct {
	key  curve.Key
	exit uint64 // sequence number of the peer's departure; 0 while it is connected
}

type departure struct {
	id   zre.ID
	exit uint64
}

// NewGuard returns the guard of the node with that ID and key. policy and roster may be nil.
func NewGuard(id zre.ID, self curve.Key, policy *Policy, roster Roster) *Guard {
	g := &Guard{self: self, roster: roster, settled: make(chan struct{}), peers: map[zre.ID]peerKey{id: {key: self}}}
	g.settle = sync.OnceFunc(func() { close(g.settled) })
	g.refusals.Burst = refusalBurst
	g.log = slog.New(slog.DiscardHandler)
	g.policy.Store(policy)
	if roster == nil {
		g.settle()
	}
	return g
}

// SetLogger sets the logger for denials, which must never block. Call it before the first peer
// connects.
func (g *Guard) SetLogger(log *slog.Logger) { g.log = log }

// Policy returns the current policy, which is nil without a keyring or roster.
func (g *Guard) Policy() *Policy {
	if g == nil {
		return nil
	}
	return g.policy.Load()
}

// SetPolicy replaces the policy, and returns when all watchers have been called.
func (g *Guard) SetPolicy(p *Policy) {
	g.changing.Lock()
	defer g.changing.Unlock()
	g.policy.Store(p)
	for _, f := range g.watchers {
		(*f)()
	}
}

// OnChange calls f after each policy change, until stop returns. f may call the node, but must not
// block on a peer or the disk. The caller of stop must not hold a lock that f needs.
func (g *Guard) OnChange(f func()) (stop func()) {
	if g == nil {
		return func() {}
	}
	g.changing.Lock()
	defer g.changing.Unlock()
	g.watchers = append(g.watchers, &f)
	return func() {
		g.changing.Lock()
		defer g.changing.Unlock()
		g.watchers = slices.DeleteFunc(g.watchers, func(other *func()) bool { return other == &f })
	}
}

// Self returns the member that runs this node.
//
//go:noinline // saves space
func (g *Guard) Self() Member {
	if g == nil {
		return Member{}
	}
	m, _ := g.Policy().Member(g.self)
	return m
}

// Key returns a peer's authenticated key, or the node's own key for its own ID. For an unknown ID it
// returns the zero key, which has no permissions under a roster.
//
// After a peer has left, a peer with another key can reuse its ID. Look up the key when a message
// arrives, and store it with the message.
func (g *Guard) Key(id zre.ID) curve.Key {
	if g == nil {
		return curve.Key{}
	}
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.peers[id].key
}

// Entered records the key of a peer. It is called before any layer sees the peer.
func (g *Guard) Entered(id zre.ID, key curve.Key) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.peers[id] = peerKey{key: key}
}

// Exited records that a peer has left, and forgets the oldest departed peer once there are more than
// maxDeparted.
func (g *Guard) Exited(id zre.ID) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.exits++
	g.peers[id] = peerKey{g.peers[id].key, g.exits}
	g.departed = append(g.departed, departure{id, g.exits})
	if len(g.departed) <= maxDeparted {
		return
	}
	oldest := g.departed[0]
	g.departed = g.departed[1:]
	if g.peers[oldest.id].exit == oldest.exit {
		delete(g.peers, oldest.id)
	}
}
