package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/preset"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// Config describes the kind of history that a Suite checks.
type Config struct {
	// Sync means that each application handles all pending events before it acts, and that records
	// are in causal order. This holds in a simulation, and enables stricter checks. Over real
	// sockets, an event may be queued while the application sends, and a message may be recorded as
	// received before it is recorded as sent.
	Sync bool
	// Violations is the number of violations to retain. The default is 100. All violations are
	// counted.
	Violations int
}

// Violation is a breach of one of the rules.
type Violation struct {
	Rule string // as in the package comment
	At   time.Duration
	Node zre.ID // the node that violated it
	Life uint32
	Peer zre.ID // the peer concerned, or zero
	What string
}

// Error describes the violation in one line.
func (v *Violation) Error() string {
	s := fmt.Sprintf("%s: rule %s: ", v.At, v.Rule)
	if !v.Node.IsZero() {
		s += fmt.Sprintf("%s/%d", history.Short(v.Node), v.Life)
	}
	if !v.Peer.IsZero() {
		s += " with " + history.Short(v.Peer)
	}
	return s + ": " + v.What
}

// Suite applies all rules to one history. It is not safe for concurrent use.
type Suite struct {
	cfg   Config
	nodes map[zre.ID]*node
	order []*node        // by ID
	dead  []*messageFlow // flows of senders that have ended, with open claims

	found []Violation
	count int
}

// New returns a Suite for a new history.
func New(cfg Config) *Suite {
	preset.Set(&cfg.Violations, 100)
	return &Suite{cfg: cfg, nodes: map[zre.ID]*node{}}
}

// Found returns the violations so far, at most Config.Violations.
func (s *Suite) Found() []Violation { return s.found }

// Count returns the number of violations so far.
func (s *Suite) Count() int { return s.count }

func (s *Suite) fail(rule string, r *history.Record, what string, args ...any) {
	s.count++
	if len(s.found) < s.cfg.Violations {
		s.found = append(s.found, Violation{
			Rule: rule, At: r.At, Node: r.Node, Life: r.Life, Peer: r.Peer, What: fmt.Sprintf(what, args...),
		})
	}
}

// Take checks the next record. It does not retain r.
func (s *Suite) Take(r *history.Record) {
	switch r.Kind {
	case history.Fault, history.Wire, history.Read:
		return
	case history.Quiet:
		s.checkQuiet(r)
		return
	case history.Up:
		s.up(r)
		return
	}
	n := s.nodes[r.Node]
	if n == nil || !n.up || n.life != r.Life {
		s.fail("life", r, "%s of a node that isn't running", r.Kind)
		return
	}
	switch r.Kind {
	case history.Crashed, history.Closed:
		s.end(n, r)
		return
	case history.Joined, history.Left:
		n.member(r.Group, r.Kind == history.Joined)
		n.leader = slices.DeleteFunc(n.leader, func(l leaderView) bool { return l.group == r.Group }) // an election begins
		n.changes[r.Group]++                                                                          // shouts may continue from another number
		return
	}
	if n.foreign {
		return // other implementations are not checked
	}
	if r.Kind < history.Enter {
		s.handleSent(n, r)
		return
	}
	s.visible(n, r)
}

// End finishes the history, and checks the messages that never arrived.
func (s *Suite) End(at time.Duration) {
	for _, n := range s.order {
		for _, f := range n.flows {
			s.settle(f, at)
		}
	}
	for _, f := range s.dead {
		s.settle(f, at)
	}
	s.dead = nil
}

// node is one ID, and what its current run knows.
type node struct {
	id      zre.ID
	life    uint32
	up      bool
	foreign bool
	mesh    string
	groups  []string       // sorted
	changes map[string]int // how often it has joined or left each group

	peers     []*visiblePeer // visible peers, by ID
	heardFrom map[zre.ID]*heardFrom
	flows     []*messageFlow // by receiver
	leader    []leaderView   // by group
	n         uint64         // number of the last message
}

// up handles the start of a node.
func (s *Suite) up(r *history.Record) {
	n := s.nodes[r.Node]
	switch {
	case n == nil:
		n = &node{id: r.Node}
		s.nodes[r.Node] = n
		i, _ := slices.BinarySearchFunc(s.order, n.id, byNode)
		s.order = slices.Insert(s.order, i, n)
	case n.up:
		s.fail("life", r, "the node starts although run %d has not ended", n.life)
		s.end(n, r)
	case r.Life <= n.life:
		s.fail("life", r, "the node starts, but it has already had run %d", n.life)
	}
	*n = node{
		id: n.id, life: r.Life, up: true, foreign: r.Impl != "", mesh: r.Mesh, heardFrom: map[zre.ID]*heardFrom{},
		changes: map[string]int{},
	}
}

// end handles the end of a node. Its messages may still arrive; messages to it will not.
func (s *Suite) end(n *node, r *history.Record) {
	for _, f := range n.flows {
		if r.Kind == history.Crashed && !s.cfg.Sync {
			f.early = nil // it may have sent more than it recorded
		}
		if len(f.claims) > 0 || len(f.early) > 0 {
			s.dead = append(s.dead, f)
		}
	}
	n.up = false
	n.peers = nil
	n.heardFrom = nil
	n.flows = nil
	n.groups = nil
	n.changes = nil
	n.leader = nil
	for _, from := range s.order {
		if f := from.flow(n.id); f != nil {
			s.receiverEnded(f, r.At)
		}
	}
	s.dead = slices.DeleteFunc(s.dead, func(f *messageFlow) bool {
		if f.to != n.id {
			return false
		}
		s.receiverEnded(f, r.At)
		return true
	})
}

// member updates the groups of a node.
func (n *node) member(group string, in bool) {
	i, found := slices.BinarySearch(n.groups, group)
	switch {
	case in && !found:
		n.groups = slices.Insert(n.groups, i, group)
	case !in && found:
		n.groups = slices.Delete(n.groups, i, i+1)
	}
}

func byNode(n *node, id zre.ID) int { return n.id.Compare(id) }
