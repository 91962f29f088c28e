package node

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// staticTable is the state machine for the endpoints that are dialed without discovery. It holds them oldest
// first, and tracks which peer each has led to.
type staticTable []*staticEndpoint

// staticEndpoint is an endpoint that the user configured. It is dialed forever. A go-zyre node
// identifies itself in READY, and other implementations when they answer. Until then the mailbox
// belongs to the endpoint, and then to the peer, so mailbox and peer are never both set.
type staticEndpoint struct {
	endpoint zre.Endpoint
	key      curve.Key // the key that the node there must authenticate with; zero unless secure

	dialAt  mono.Time     // when to dial; applies only while mailbox and peer are nil
	backoff time.Duration // doubles with each failure, up to staticBackoff.Max
	attempt Attempt       // the last failure, for diagnostics

	mailbox      *mailbox      // a dial, or a connection to a node that has not answered HELLO yet
	greetedAt    mono.Time     // when HELLO was sent on mailbox
	replyTimeout time.Duration // how long to wait for the answer
	peer         *peer         // the node there; the endpoint is dialed again when it has exited, or by resolveAgain

	addrs  nameAddrs       // zero unless endpoint has a host name
	ofName *staticEndpoint // the host name that has resolved to endpoint; nil for other endpoints

	// hasOwnID is true if the endpoint was not configured, but came from a hint for this node's own
	// ID. It is dialed for as long as a node with that ID answers.
	hasOwnID bool
	// remembered is true if the endpoint was saved by an earlier run. Its dials are guarded, and its
	// failures are not reported.
	remembered bool
	// isReportedLeaf is true once this leaf has warned that the node there is a leaf too.
	isReportedLeaf bool
}

func newStaticEndpoint(to Target) *staticEndpoint {
	return &staticEndpoint{endpoint: to.Endpoint, key: to.Key, backoff: dialBackoff.First, remembered: to.Remembered}
}

// ownEndpoint is the failure reason of a static endpoint that points to this node itself.
const ownEndpoint = "our own endpoint"

// awaitingHello reports whether s has sent HELLO to a node that has not answered yet.
func (s *staticEndpoint) awaitingHello() bool { return s.mailbox != nil && s.mailbox.open }

// helloDeadline returns when the answer is overdue. It requires awaitingHello.
func (s *staticEndpoint) helloDeadline() mono.Time {
	return s.greetedAt.Add(max(s.replyTimeout, s.mailbox.answerWait.timeout))
}

// backOff schedules the next dial, with exponential backoff.
func (s *staticEndpoint) backOff(now mono.Time, rng *rand.Rand) {
	s.mailbox = nil
	s.backoff = staticBackoff.Next(s.backoff)
	s.dialAt = now.Add(s.backoff - time.Duration(rng.Int64N(int64(s.backoff/4)+1)))
}

// connect adds an endpoint that the application has configured. It returns when to dial it, or mono.Never if
// it was known.
func (t *staticTable) connect(now mono.Time, to Target, peers []*peer) (mono.Time, error) {
	if s := t.find(to); s != nil {
		s.remembered = false
		s.ofName = nil
		return mono.Never, nil
	}
	if len(*t) == maxStatics {
		return mono.Never, fmt.Errorf("%w: more than %d static endpoints", ErrTooLarge, maxStatics)
	}
	s := t.add(to)
	s.dialAt = now
	hasItsPort := func(p *peer) bool { return p.isThirdParty() && p.mailbox.port() == to.Endpoint.Port }
	if s.isName() && slices.ContainsFunc(peers, hasItsPort) {
		s.dialAt = now.Add(resolveDelay) // its addresses show whether it leads to that peer: see dialingPeer
	}
	return s.dialAt, nil
}

// find returns the entry with the endpoint and key of to, or nil.
func (t staticTable) find(to Target) *staticEndpoint {
	for _, s := range t {
		if s.endpoint == to.Endpoint && s.key == to.Key {
			return s
		}
	}
	return nil
}

// add appends an entry for to, and returns it.
func (t *staticTable) add(to Target) *staticEndpoint {
	s := newStaticEndpoint(to)
	*t = append(*t, s)
	return s
}

// forget removes s.
func (t *staticTable) forget(s *staticEndpoint) {
	*t = slices.DeleteFunc(*t, func(other *staticEndpoint) bool { return other == s })
}

// peerAt returns the peer at the address to which s has connected, or nil if it is not known.
func (s *staticEndpoint) peerAt(peers []*peer) *peer {
	for _, p := range peers {
		if p.key == s.key && p.mayBeAt(s.mailbox.remote) {
			return p
		}
	}
	return nil
}

// dialingPeer returns the peer whose mailbox leads, or may lead, to s's endpoint. A second dial
// there would do harm: if two connections have the same identity, the inboxes of other
// implementations close the older one.
func (s *staticEndpoint) dialingPeer(peers []*peer) *peer {
	for _, p := range peers {
		switch {
		case p.mailbox == nil || p.mailbox.key != s.key:
		case p.isIndirect(): // it has no address of its own
		case s.mayReachThirdParty(p):
			return p
		case p.mailbox.open && p.mailbox.remote == addrOf(s.endpoint), !p.mailbox.open && slices.Contains(p.mailbox.endpoints, s.endpoint):
			return p
		}
	}
	return nil
}

// endpointFor returns the endpoint whose mailbox leads to an address of p, or nil.
func (t staticTable) endpointFor(p *peer) *staticEndpoint {
	eps := p.endpoints(t)
	for _, s := range t {
		if s.mailbox != nil && s.key == p.key && slices.ContainsFunc(eps, s.connectsTo) {
			return s
		}
	}
	return nil
}

// connectsTo reports whether s is connected to ep, or dials it.
func (s *staticEndpoint) connectsTo(ep zre.Endpoint) bool {
	if s.mailbox.open {
		return addrOf(ep) == s.mailbox.remote
	}
	return ep == s.endpoint
}

// answeredBy returns the endpoint whose PING a node with key has answered on the connection l, which may be nil. It returns
// nil unless only one can have sent that PING.
func (t staticTable) answeredBy(key curve.Key, l *inbound) *staticEndpoint {
	var atSourceAddr, waiting []*staticEndpoint
	for _, s := range t {
		if s.awaitingHello() && s.key == key {
			waiting = append(waiting, s)
			if l != nil && s.mailbox.remote.Addr() == l.remote {
				atSourceAddr = append(atSourceAddr, s)
			}
		}
	}
	switch {
	case len(atSourceAddr) == 1:
		return atSourceAddr[0]
	case len(waiting) == 1:
		return waiting[0]
	}
	return nil
}

// awaitingHello reports whether a static endpoint has sent HELLO and waits for the answer.
func (t staticTable) awaitingHello() bool {
	return slices.ContainsFunc(t, (*staticEndpoint).awaitingHello)
}

// release detaches the endpoints that have led to p, which has left or cannot be reached. It returns them,
// and the caller must schedule their next dial.
func (t staticTable) release(p *peer) []*staticEndpoint {
	return t.releaseIf(p, func(*staticEndpoint) bool { return true })
}

// releaseAt is like release for the endpoints at addr, where another node has answered.
func (t staticTable) releaseAt(p *peer, addr netip.AddrPort) []*staticEndpoint {
	return t.releaseIf(p, func(s *staticEndpoint) bool { return addrOf(s.endpoint) == addr })
}

func (t staticTable) releaseIf(p *peer, matches func(*staticEndpoint) bool) (released []*staticEndpoint) {
	for _, s := range t {
		if s.peer == p && matches(s) {
			s.peer = nil
			released = append(released, s)
		}
	}
	return released
}

// isGuarded reports whether p's addresses may come from a relay or from an earlier run. No user
// has chosen such an address, so it must not lead a restricted node out of its networks.
func (t staticTable) isGuarded(p *peer) bool {
	if i := slices.IndexFunc(t, func(s *staticEndpoint) bool { return s.peer == p }); i >= 0 {
		return t[i].remembered
	}
	return slices.ContainsFunc(p.addrs.hints, isIntroduction)
}
