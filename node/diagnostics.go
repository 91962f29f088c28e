package node

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/zre"
)

// Known is a diagnostic snapshot of a peer, which may not be connected yet. It shares no memory
// with the engine.
type Known struct {
	PeerInfo // before HELLO, only ID is set
	Entered  bool
	IsRelay  bool // it has introduced other peers

	Heard   []Source // where its beacons came from, latest first
	Hinted  []string // where hints say that it may be
	Offered []string // where its HELLO announces that it can be dialed
	Refused bool     // it belongs to another cluster
	Cluster string   // from its HELLO; "" for none

	Helloed    bool    // its HELLO has arrived: it can reach this node
	Connected  bool    // our mailbox is open: this node can reach it
	Unanswered int     // our HELLOs without an answer, 3 at most
	Greeted    Time    // when our last HELLO was sent; negative if none was
	Attempt    Attempt // if Out is not Direct, the last attempt to dial the peer directly

	Out, In Path       // the paths of our mailbox, and of the peer's connection to our inbox
	From    netip.Addr // the source address of that connection; invalid if there is none, or if it is relayed
}

// Source is an address that beacons came from, with the time of the last one.
type Source struct {
	Addr netip.AddrPort
	Last Time
}

// Attempt is the state of the dials to a peer or a static endpoint.
type Attempt struct {
	Dialling bool // a dial is in progress
	Since    Time
	Targets  []string // endpoints of the current dial, or of the last one

	// The last dial that failed. Failed is "" if none has, or if a later one succeeded.
	Failed   string
	FailedAt Time
	Refused  bool  // every address refused the connection
	Err      error // Lost.Err
}

// KnownStatic is the state of a static endpoint.
type KnownStatic struct {
	Endpoint string
	Peer     zre.ID // the node there; zero if it is not known
	Greeted  bool   // a node is connected there, and has not sent its ID
	Own      bool   // the endpoint belongs to this node
	OfName   string // the host name that has resolved to Endpoint, if any
	Attempt  Attempt
}

// failed records a failed dial of b.
func (a *Attempt) failed(now mono.Time, b *mailbox, in *Lost) {
	*a = a.withDial(b)
	a.Dialling = false
	a.Failed = cmp.Or(in.Why, "connection refused")
	a.FailedAt = now
	a.Refused = in.Refused
	a.Err = in.Err
}

// withDial returns a with the current dial, if b is one.
func (a Attempt) withDial(b *mailbox) Attempt {
	if b != nil {
		a.Dialling = !b.open
		a.Since = b.dialedAt
		a.Targets = make([]string, len(b.endpoints))
		for i, ep := range b.endpoints {
			a.Targets[i] = ep.Local()
		}
	}
	return a
}

// Known returns every peer that the engine knows of, sorted by ID.
func (e *Engine) Known() []Known {
	list := make([]Known, 0, len(e.peers.sorted))
	for _, p := range e.peers.sorted {
		k := Known{
			PeerInfo: p.info(), Entered: p.visible(), Refused: p.session == sessionClosed, Cluster: p.profile.cluster,
			Helloed: p.recv.helloReceived, Connected: p.canSend(), Unanswered: int(p.hello.unanswered), Greeted: p.hello.sentAt,
			Attempt: p.dial.attempt().withDial(p.mailbox), Out: p.route().Path, In: p.path.inbound,
		}
		k.IsRelay = slices.Contains(e.introduced.relays, p)
		if p.isIndirect() {
			k.Attempt = p.dial.attempt().withDial(p.handoverCandidate())
		}
		if l := e.links.inbound[p.recv.link]; l != nil {
			k.From = l.remote
		}
		for _, c := range p.addrs.beacons {
			k.Heard = append(k.Heard, Source{c.addr, c.lastAt})
		}
		order.SortStable(k.Heard, func(a, b Source) int { return cmp.Compare(b.Last, a.Last) })
		for _, ep := range p.hintEndpoints() {
			if text := ep.Local(); !slices.Contains(k.Hinted, text) {
				k.Hinted = append(k.Hinted, text)
			}
		}
		for _, ep := range p.addrs.offered {
			k.Offered = append(k.Offered, ep.Local())
		}
		list = append(list, k)
	}
	return list
}

// OtherCluster returns the number of HELLOs that were refused because they came from another
// cluster.
func (e *Engine) OtherCluster() uint64 { return e.otherClusterHellos }

// deliveryTotals holds the results of Totals. They only grow.
type deliveryTotals struct{ resumed, retransmitted, lost uint64 }

// Totals returns how often this node has resumed a session on a new connection, how many whispers and
// shouts it has retransmitted then, and the sum of Event.Lost in all its EXIT events.
func (e *Engine) Totals() (resumed, retransmitted, lost uint64) {
	return e.totals.resumed, e.totals.retransmitted, e.totals.lost
}

// Statics returns the static endpoints, in the order in which they were added.
func (e *Engine) Statics() []KnownStatic {
	list := make([]KnownStatic, 0, len(e.statics))
	for _, s := range e.statics {
		if s.hasOwnID || s.remembered {
			continue
		}
		k := KnownStatic{Endpoint: s.endpoint.Local(), Greeted: s.awaitingHello(), Attempt: s.attempt.withDial(s.mailbox)}
		k.Own = k.Attempt.Failed == ownEndpoint
		if s.ofName != nil {
			k.OfName = s.ofName.endpoint.Host
		}
		if s.peer != nil {
			k.Peer = s.peer.id
		}
		list = append(list, k)
	}
	return list
}
