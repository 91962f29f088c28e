package check

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// messageFlow tracks, by number, the undelivered messages from one run of a node to one ID. It includes shouts
// only if the history is Sync, because otherwise the members at the time of a shout are unknown.
type messageFlow struct {
	from   zre.ID
	life   uint32
	to     zre.ID
	last   uint64   // number of the last message
	unread []uint64 // in the current session, ascending
	early  []uint64 // received before they were sent: over real sockets, records are not in order
	claims []exitClaim
	void   bool // the receiver has ended, and the content of its queue is unknown
}

// exitClaim is the loss count that an EXIT reported. It is tracked while more messages than that
// are missing, because they may still arrive.
type exitClaim struct {
	at     time.Duration
	reason string
	lost   int
	unread []uint64
}

func byFlow(f *messageFlow, id zre.ID) int { return f.to.Compare(id) }

func (n *node) flow(to zre.ID) *messageFlow {
	if i, found := slices.BinarySearchFunc(n.flows, to, byFlow); found {
		return n.flows[i]
	}
	return nil
}

func (n *node) flowTo(to zre.ID) *messageFlow {
	i, found := slices.BinarySearchFunc(n.flows, to, byFlow)
	if !found {
		n.flows = slices.Insert(n.flows, i, &messageFlow{from: n.id, life: n.life, to: to})
	}
	return n.flows[i]
}

// handleSent handles what the application of a node does.
func (s *Suite) handleSent(n *node, r *history.Record) {
	switch r.Kind {
	case history.Refused:
		s.unreachable(n, r)
		return
	case history.Whispered, history.Shouted:
		if r.N <= n.n {
			s.fail("order", r, "%s %d after %d", r.Kind, r.N, n.n)
		}
		n.n = r.N
	}
	if r.Kind == history.Whispered {
		n.flowTo(r.Peer).sent(r.N)
	} else if s.cfg.Sync {
		for _, v := range n.peers {
			if _, in := slices.BinarySearch(v.groups, r.Group); in {
				n.flowTo(v.id).sent(r.N)
			}
		}
	}
}

func (f *messageFlow) sent(n uint64) {
	f.last = n
	if i, found := slices.BinarySearch(f.early, n); found {
		f.early = slices.Delete(f.early, i, i+1)
		return
	}
	f.unread = append(f.unread, n)
}

// arrives removes a received message from the missing ones.
func (s *Suite) arrives(r *history.Record) {
	from := s.nodes[r.Peer]
	if from == nil || from.foreign {
		return
	}
	if !from.up || from.life != r.From {
		for _, f := range s.dead {
			if f.from == r.Peer && f.life == r.From && f.to == r.Node {
				f.arrived(r.N)
			}
		}
		return
	}
	f := from.flow(r.Node)
	switch {
	case r.Kind == history.Shout && !s.cfg.Sync:
	case f == nil && s.cfg.Sync, s.cfg.Sync && r.N > f.last:
		s.fail("order", r, "%s %d was never sent", r.Kind, r.N)
	case f == nil || r.N > f.last:
		f = from.flowTo(r.Node)
		i, _ := slices.BinarySearch(f.early, r.N)
		f.early = slices.Insert(f.early, i, r.N)
	default:
		f.arrived(r.N)
	}
}

func (f *messageFlow) arrived(n uint64) {
	if i, found := slices.BinarySearch(f.unread, n); found {
		f.unread = slices.Delete(f.unread, i, i+1)
		return
	}
	for i := range f.claims {
		c := &f.claims[i]
		if k, found := slices.BinarySearch(c.unread, n); found {
			c.unread = slices.Delete(c.unread, k, k+1)
			break
		}
	}
	f.claims = slices.DeleteFunc(f.claims, exitClaim.kept)
}

// kept reports whether no more messages are missing than the EXIT reported.
func (c exitClaim) kept() bool { return len(c.unread) <= c.lost }

// exited ends a session. Missing messages may still arrive.
func (s *Suite) exited(n *node, r *history.Record) {
	if r.Lost < 0 {
		s.fail("lost", r, "EXIT reports %d lost messages", r.Lost)
	}
	if peer := s.nodes[r.Peer]; peer == nil || !peer.up {
		delete(n.heardFrom, r.Peer) // it has ended and can't send anymore
	}
	if peer := s.nodes[r.Peer]; peer != nil && peer.up {
		peer.heardFromPeer(n.id).exits++
	}
	f := n.flowTo(r.Peer)
	c := exitClaim{at: r.At, reason: r.Reason, lost: r.Lost, unread: f.unread}
	f.unread = nil
	peer := s.nodes[r.Peer]
	isForeign := peer != nil && peer.foreign
	if f.void || isForeign {
		return
	}
	if !s.cfg.Sync && len(f.claims) > 0 {
		// Messages sent between the end of a session and its EXIT belong to this one.
		before := f.claims[0]
		c.lost += before.lost
		c.unread = append(before.unread, c.unread...)
		f.claims = nil
	}
	if !c.kept() {
		f.claims = append(f.claims, c)
	}
	s.forget(n, f)
}

// forget drops a flow without missing messages and claims.
func (s *Suite) forget(n *node, f *messageFlow) {
	peer := s.nodes[f.to]
	isPeerDown := peer == nil || !peer.up
	if len(f.claims)+len(f.early) == 0 && isPeerDown {
		n.flows = slices.DeleteFunc(n.flows, func(o *messageFlow) bool { return o == f })
	}
}

// receiverEnded handles the end of a receiver: missing messages will not arrive. Over
// real sockets, its node may have read messages that its application had not received,
// which cannot be known.
func (s *Suite) receiverEnded(f *messageFlow, at time.Duration) {
	if s.cfg.Sync {
		s.settle(f, at)
		return
	}
	f.unread = nil
	f.early = nil
	f.claims = nil
	f.void = true
}

// settle checks the loss counts of a flow that will receive no more messages.
func (s *Suite) settle(f *messageFlow, at time.Duration) {
	r := history.Record{At: at, Node: f.from, Life: f.life, Peer: f.to}
	for _, c := range f.claims {
		s.fail("lost", &r, "EXIT (%s) at %s reports %d lost, but %d did not arrive, the first is number %d",
			c.reason, c.at, c.lost, len(c.unread), c.unread[0])
	}
	if len(f.early) > 0 {
		s.fail("order", &r, "message %d arrived but was never sent", f.early[0])
	}
	f.claims = nil
	f.early = nil
}
