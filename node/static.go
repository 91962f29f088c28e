package node

import (
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// staticEndpoint is an endpoint that the user configured. It is dialed forever. A go-zyre node
// identifies itself in READY, and other implementations when they answer. Until then the mailbox
// belongs to the endpoint, and then to the peer, so mailbox and peer are never both set.
type staticEndpoint struct {
	endpoint zre.Endpoint
	key      curve.Key // the key that the node there must authenticate with; zero unless secure

	dialAt  mono.Time     // when to dial; applies only while mailbox and peer are nil
	backoff time.Duration // doubles with each failure, up to staticBackoffMax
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
	return &staticEndpoint{endpoint: to.Endpoint, key: to.Key, backoff: dialBackoff, remembered: to.Remembered}
}

// ownEndpoint is the failure reason of a static endpoint that points to this node itself.
const ownEndpoint = "our own endpoint"

// awaitingHello reports whether s has sent HELLO to a node that has not answered yet.
func (s *staticEndpoint) awaitingHello() bool { return s.mailbox != nil && s.mailbox.open }

// retryStatic schedules the next dial, with exponential backoff.
func (e *Engine) retryStatic(now mono.Time, s *staticEndpoint) {
	s.mailbox = nil
	s.backoff = min(2*s.backoff, staticBackoffMax)
	s.dialAt = now.Add(s.backoff - time.Duration(e.rng.Int64N(int64(s.backoff/4)+1)))
	s.dialAt = s.dialAt.Add(e.spreadDelay(now))
	e.wake(s.dialAt)
}

func (e *Engine) connect(now mono.Time, to Target) error {
	if err := e.cfg.checkTarget(to); err != nil {
		return err
	}
	for _, s := range e.statics {
		if s.endpoint == to.Endpoint && s.key == to.Key {
			s.remembered = false
			s.ofName = nil
			return nil
		}
	}
	if len(e.statics) == maxStatics {
		return fmt.Errorf("%w: more than %d static endpoints", ErrTooLarge, maxStatics)
	}
	s := newStaticEndpoint(to)
	s.dialAt = now
	hasItsPort := func(p *peer) bool { return p.isThirdParty() && p.mailbox.port() == to.Endpoint.Port }
	if s.isName() && slices.ContainsFunc(e.peers.sorted, hasItsPort) {
		s.dialAt = now.Add(resolveDelay) // its addresses show whether it leads to that peer: see dialingPeer
	}
	e.statics = append(e.statics, s)
	e.wake(s.dialAt)
	return nil
}

func (e *Engine) tickStatic(now mono.Time, s *staticEndpoint, fx *Effects) {
	switch {
	case s.awaitingHello() && now >= s.greetedAt.Add(s.replyTimeout):
		e.note(zre.ID{}, "static endpoint does not answer HELLO", s.endpoint.String(), fx)
		s.attempt.failed(now, s.mailbox, &Lost{Why: "no answer to HELLO"})
		e.dropMailbox(s.mailbox, "no HELLO", fx)
		e.retryStatic(now, s)
	case s.awaitingHello():
		e.wake(s.greetedAt.Add(s.replyTimeout))
	case s.mailbox == nil && s.peer == nil && now >= s.dialAt:
		switch p := e.dialingPeer(s); {
		case p == nil:
			s.mailbox = e.dialLink(now, []zre.Endpoint{s.endpoint}, &outbound{static: s}, fx)
		case p.canSend():
			s.peer = p
		default:
			e.retryStatic(now, s)
		}
	case s.mailbox == nil && s.peer == nil:
		e.wake(s.dialAt)
	}
}

// upStatic handles a static endpoint that has answered. A peer that is reached in two ways
// must not get a second mailbox, and with it a second HELLO.
func (e *Engine) upStatic(now mono.Time, s *staticEndpoint, in *Up, fx *Effects) {
	if s.isName() && !in.Peer.IsZero() {
		e.nameAnswered(now, s, fx)
	}
	p := e.peerAt(s, in)
	isDuplicateOfUs := in.Peer == e.cfg.ID && !e.isSelfEndpoint(s, in)
	switch {
	case s.hasOwnID && !isDuplicateOfUs:
		e.dropMailbox(s.mailbox, "no other node has this ID", fx)
		e.forgetStatic(s)
	case in.Peer == e.cfg.ID:
		why := ownEndpoint
		if e.isSelfEndpoint(s, in) {
			e.note(zre.ID{}, "static endpoint is this node's own endpoint", s.endpoint.String(), fx)
		} else {
			why = NoteOwnID
			e.noteOwnID(s.endpoint.String(), fx)
		}
		s.attempt.failed(now, s.mailbox, &Lost{Why: why})
		e.dropMailbox(s.mailbox, why, fx)
		s.backoff = staticBackoffMax
		e.retryStatic(now, s)
	case in.Leaf && e.cfg.Leaf:
		e.staticIsLeaf(now, s, fx)
	case p == nil && in.Peer.IsZero():
		s.mailbox.open = true
		s.greetedAt = now
		e.sendHello(now, s.mailbox, in.Local, nil, fx)
		s.mailbox.lastSeq++
		e.queue(now, s.mailbox, &pingMsg, s.mailbox.lastSeq, fx) // see adoptAnswered
		s.replyTimeout = max(helloTimeout, dialRoundTrips*min(in.RoundTrip, maxLag))
		e.wake(now.Add(s.replyTimeout))
	case p == nil:
		p = e.discover(now, in.Peer, fx)
		if p == nil {
			e.dropMailbox(s.mailbox, "too many peers", fx)
			e.retryStatic(now, s)
			return
		}
		fallthrough
	default:
		e.assignStatic(now, s, p, in, fx)
	}
}

// peerAt returns the peer that a static endpoint has led to, or nil if it is not known.
func (e *Engine) peerAt(s *staticEndpoint, in *Up) *peer {
	if !in.Peer.IsZero() {
		return e.peers.get(in.Peer)
	}
	for _, p := range e.peers.sorted {
		if p.key == s.key && p.mayBeAt(s.mailbox.remote) {
			return p
		}
	}
	return nil
}

// assignStatic gives p the new mailbox of s, unless p has one that works.
func (e *Engine) assignStatic(now mono.Time, s *staticEndpoint, p *peer, in *Up, fx *Effects) {
	box := s.mailbox
	s.mailbox = nil
	s.peer = p
	s.attempt = Attempt{}
	isFromDNS := s.isName() || s.ofName != nil
	if isFromDNS && p.visible() && e.isFailing(now, p) {
		// The backoff keeps growing, because resolveAgain repeats the dial until p recovers.
		e.dropMailbox(box, "peer is already connected", fx)
		e.followName(now, p, box, fx)
		return
	}
	s.backoff = dialBackoff
	if p.canSend() || p.session == sessionResuming || p.session == sessionClosed {
		e.dropMailbox(box, "peer is already connected", fx)
		e.probeSoon(now, p)
		return
	}
	if p.ownsID() && p.key != box.key {
		e.note(p.id, "static endpoint belongs to a peer with a different key", s.endpoint.String(), fx)
		e.dropMailbox(box, "peer has a different key", fx)
		s.peer = nil
		e.retryStatic(now, s)
		return
	}
	e.dropMailbox(p.mailbox, "reached by its static endpoint", fx)
	p.mailbox = box
	e.links.outbound[box.link].peer = p
	if !in.Peer.IsZero() {
		p.profile.isGoZyre = true
		p.recv.seqWrap = wrap65536
		e.bind(p, box.key, fx)
	}
	p.rtt.connected(in.RoundTrip)
	e.greet(now, p, box, in.Local, fx)
	e.enter(now, p, fx)
}

// dialingPeer returns the peer whose mailbox leads, or may lead, to s's endpoint. A second dial
// there would do harm: if two connections have the same identity, the inboxes of other
// implementations close the older one.
func (e *Engine) dialingPeer(s *staticEndpoint) *peer {
	for _, p := range e.peers.sorted {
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

// adoptStatic gives p, which has no mailbox, the one of a static endpoint at an address of p.
func (e *Engine) adoptStatic(now mono.Time, p *peer, fx *Effects) bool {
	if p.mailbox != nil || p.session == sessionClosed {
		return false
	}
	eps := e.endpoints(p)
	for _, s := range e.statics {
		if s.mailbox != nil && s.key == p.key && slices.ContainsFunc(eps, s.connectsTo) {
			e.takeStaticMailbox(now, p, s, fx)
			return true
		}
	}
	return false
}

// connectsTo reports whether s is connected to ep, or dials it.
func (s *staticEndpoint) connectsTo(ep zre.Endpoint) bool {
	if s.mailbox.open {
		return addrOf(ep) == s.mailbox.remote
	}
	return ep == s.endpoint
}

// adoptAnswered gives p the mailbox of a static endpoint, because p answered a PING that only that
// mailbox can have sent. This finds p behind NAT, where its HELLO announces a different endpoint. A
// HELLO alone is not sufficient: it may come from another node at the same moment, which would then
// receive p's messages.
func (e *Engine) adoptAnswered(now mono.Time, p *peer, fx *Effects) {
	var atSourceAddr, waiting []*staticEndpoint
	for _, s := range e.statics {
		if s.awaitingHello() && s.key == p.key {
			waiting = append(waiting, s)
			if l := e.links.inbound[p.recv.link]; l != nil && s.mailbox.remote.Addr() == l.remote {
				atSourceAddr = append(atSourceAddr, s)
			}
		}
	}
	switch {
	case len(atSourceAddr) == 1:
		e.takeStaticMailbox(now, p, atSourceAddr[0], fx)
	case len(waiting) == 1:
		e.takeStaticMailbox(now, p, waiting[0], fx)
	}
}

// awaitingStatic reports whether a static endpoint has sent HELLO and waits for the answer.
func (e *Engine) awaitingStatic() bool {
	return slices.ContainsFunc(e.statics, (*staticEndpoint).awaitingHello)
}

// takeStaticMailbox gives p the mailbox of s.
func (e *Engine) takeStaticMailbox(now mono.Time, p *peer, s *staticEndpoint, fx *Effects) {
	e.dropMailbox(p.mailbox, "reached by its static endpoint", fx)
	p.mailbox = s.mailbox
	p.dial.nextAt = mono.Never
	e.links.outbound[p.mailbox.link].peer = p
	s.mailbox = nil
	s.peer = p
	s.attempt = Attempt{}
	if !p.mailbox.open {
		return
	}
	p.mailbox.queue.progressAt = now // the queue counts as p's from now on
	p.hello.sentAt = s.greetedAt
	s.backoff = dialBackoff
	if !p.recv.helloReceived {
		p.hello.countUnanswered()
	}
	p.pings.unanswered = 1
	p.pings.lastAt = s.greetedAt
	p.pings.firstAt = mono.Never
	e.enter(now, p, fx)
}

// lostStatic records the failure of a static endpoint and schedules the next dial.
func (e *Engine) lostStatic(now mono.Time, s *staticEndpoint, in *Lost, fx *Effects) {
	if s.hasOwnID {
		e.forgetStatic(s)
		return
	}
	s.attempt.failed(now, s.mailbox, in)
	if !s.remembered {
		e.note(zre.ID{}, "cannot reach static endpoint", s.endpoint.String()+": "+in.Why, fx)
	}
	e.retryStatic(now, s)
}

// endpoints returns the endpoints at which p can be dialed, best first: the addresses of its
// beacons, latest first, then static endpoints that led to it, hints, and the endpoints from its
// HELLO.
func (e *Engine) endpoints(p *peer) []zre.Endpoint {
	eps := p.beaconEndpoints()
	for _, s := range e.statics {
		if s.peer == p && s.key == p.key && !s.addrs.isExpanded {
			eps = append(eps, s.endpoint)
		}
	}
	for _, ep := range slices.Concat(p.hintEndpoints(), p.addrs.offered) {
		if !slices.Contains(eps, ep) {
			eps = append(eps, ep)
		}
	}
	return eps
}

// retryStatics dials p's static endpoints again, as p has left.
func (e *Engine) retryStatics(now mono.Time, p *peer) {
	for _, s := range e.statics {
		if s.peer == p {
			s.peer = nil
			e.retryStatic(now, s)
		}
	}
}
