package zyre

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/goroutine"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// Curve returns the security settings of the node's connections, for other
// protocols between nodes of the same mesh: the node's key, and the same
// decision about who may connect. Revoke closes those connections too. Curve
// returns nil without Config.Security. To dial with it, the caller needs the
// public key of the peer, which is in the peer's header X-PUBLICKEY.
func (n *Node) Curve() *link.Curve { return n.curve }

// Serves reports whether the node accepts connections at local, an address of
// this host. It does if Config.Interface chose the interface of that address.
func (n *Node) Serves(local netip.Addr) bool { return n.serves(local) }

// Node is a member of the mesh. Start makes one, and Close ends it. All methods
// are safe for concurrent use. What they return belongs to the caller.
type Node struct {
	// Set by Start, before any other goroutine has the node.
	nodeHooks
	id          ID
	name        string
	cluster     string
	clock       clock
	selective   bool // the inbox accepts connections only on the chosen interfaces
	isRelay     bool
	limits      Limits
	codec       zre.Limits
	transport   transport
	network     Network      // nil for the operating system
	unfinished  *link.Budget // for messages that have arrived in part
	dialLimiter *dialLimiter
	auth        *authorizer // nil without security
	curve       *link.Curve // security of every connection; nil without security
	logLimiter  *logLimiter
	asyncLog    *asyncLog
	events      *eventQueue
	inbox       listener
	beacon      broadcaster
	dials       dialer
	gossip      *gossipState // nil without gossip
	layers      atomic.Pointer[layerList]

	teardown teardown // synchronizes itself

	// beaconMu is held while beacons are sent, in the order of flusher.beacons.
	// It is locked before mu.
	beaconMu sync.Mutex

	// mu guards the fields below. It is locked for a call of the engine and the effects
	// of that call, and never while anything blocks. Callbacks run under it: see callback.go.
	mu goroutine.Mutex
	lifecycle
	engineDriver
	linkTable
	pathTable
	waiters
	diagnostics
	readTracker
	observerList
	flusher
	sendScratch
}

type nodeHooks = hooks.Slot[hooks.Node]

// Logger returns the logger of the node, which layers use by default. It writes to Config.Logger
// with the attributes node and id, and never blocks: if the handler cannot keep up, records are
// dropped and counted. Without Config.Logger, it discards everything.
func (n *Node) Logger() *slog.Logger { return n.logLimiter.log }

// ID returns the ID of the node.
func (n *Node) ID() ID { return n.id }

// Name returns the name of the node: Config.Name, or the beginning of its ID.
func (n *Node) Name() string { return n.name }

// Endpoints returns where peers can reach the node, as tcp://host:port:
// Config.Advertise or, without it, one endpoint for each address on the chosen
// interfaces. Link-local addresses come after others, and loopback comes last.
// The result changes with the addresses of the host, and is empty without a
// network.
func (n *Node) Endpoints() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.endpoints()
}

// endpoints needs mu.
func (n *Node) endpoints() []string {
	eps := n.engine.Endpoints()
	texts := make([]string, len(eps))
	for i, ep := range eps {
		texts[i] = ep.String()
	}
	return texts
}

// Join makes the node a member of group and tells every peer. The name has 1 to
// 255 bytes of UTF-8. Joining a group again does nothing.
//
// The error matches ErrInvalidGroup, ErrTooLarge if the node is in more groups
// than peers accept, or ErrClosed.
func (n *Node) Join(group string) error {
	if err := checkGroup(group); err != nil {
		return err
	}
	return n.changeGroup(&node.JoinGroup{Group: group}, Join, group)
}

// Leave ends the membership in group and tells every peer. It does nothing if
// the node is not a member. The error matches ErrInvalidGroup or ErrClosed.
func (n *Node) Leave(group string) error {
	return n.changeGroup(&node.LeaveGroup{Group: group}, Leave, group)
}

// Connect dials the endpoint of a node that beacons do not reach, in a form of
// Config.Peers. The node dials it until it answers, and again whenever the peer
// has left. The error says what is wrong with endpoint, or matches ErrClosed.
func (n *Node) Connect(endpoint string) error {
	to, err := parseTarget(endpoint, n.auth != nil)
	if err != nil {
		return fmt.Errorf("zyre: the endpoint %w", err)
	}
	return n.do(&node.ConnectTo{Endpoint: to.Endpoint, Key: to.Key})
}

// Groups returns the groups that this node has joined, sorted.
func (n *Node) Groups() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.engine.Groups()
}

// PeerGroups returns the groups that at least one peer is in, sorted.
func (n *Node) PeerGroups() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.engine.PeerGroups()
}

// Leader returns the leader of group, as far as this node knows. The leader may
// be this node. Of the members that stand for leadership (Config.Contest), the
// one with the lowest ID leads. Every new leader is reported by a Leader event.
//
// Leader returns false while there is no leader: if no member stands, for about
// 250 ms after the leader has left, and for one second if a node that stands is
// alone.
//
// Members that see each other have the same leader. In a divided network, each
// part has its own, and a leader that died silently remains the leader until it
// expires. So two nodes can be leaders for a while: give a leader only tasks
// that two nodes may do at the same time.
//
// Of a group that this node is not in, the leader is known only if C nodes
// announce it.
func (n *Node) Leader(group string) (ID, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.engine.Leader(group)
}

// do gives the engine a command that never has to wait for room.
func (n *Node) do(c node.Command) error {
	if n.mu.Reentered() {
		return ErrInCallback
	}
	n.mu.Lock()
	defer n.unlock()
	return n.request(c)
}

// dialer has what is needed to dial.
type dialer struct {
	ctx    context.Context // ends with the node
	cancel context.CancelFunc
}
