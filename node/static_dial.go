package node

import (
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// This file connects the engine to staticTable: it dials the endpoints, and passes their mailboxes to peers.

// retryStatics schedules the next dial of each of statics.
func (e *Engine) retryStatics(now mono.Time, statics ...*staticEndpoint) {
	for _, s := range statics {
		s.backOff(now, e.rng)
		s.dialAt = s.dialAt.Add(e.leaves.spreadDelay(now))
		e.ticks.wake(s.dialAt)
	}
}

// connect handles ConnectTo.
func (e *Engine) connect(now mono.Time, to Target) error {
	if err := e.cfg.checkTarget(to); err != nil {
		return err
	}
	dialAt, err := e.statics.connect(now, to, e.peers.sorted)
	e.ticks.wake(dialAt)
	return err
}

func (e *Engine) tickStatic(now mono.Time, s *staticEndpoint, fx *Effects) {
	switch {
	case s.awaitingHello() && now >= s.helloDeadline():
		fx.note(zre.ID{}, "static endpoint does not answer HELLO", s.endpoint.String())
		s.attempt.failed(now, s.mailbox, &Lost{Why: "no answer to HELLO"})
		if s.mailbox.answerWait.extend(now.Sub(s.greetedAt)) {
			e.ticks.wake(s.helloDeadline())
			return
		}
		e.links.dropMailbox(s.mailbox, "no HELLO", fx)
		e.retryStatics(now, s)
	case s.awaitingHello():
		e.ticks.wake(s.helloDeadline())
	case s.mailbox == nil && s.peer == nil && now >= s.dialAt:
		switch p := s.dialingPeer(e.peers.sorted); {
		case p == nil:
			s.mailbox = e.dialLink(now, []zre.Endpoint{s.endpoint}, &outbound{static: s}, fx)
		case p.canSend():
			s.peer = p
		default:
			e.retryStatics(now, s)
		}
	case s.mailbox == nil && s.peer == nil:
		e.ticks.wake(s.dialAt)
	}
}

// upStatic handles a static endpoint that has answered. A peer that is reached in two ways
// must not get a second mailbox, and with it a second HELLO.
func (e *Engine) upStatic(now mono.Time, s *staticEndpoint, in *Up, fx *Effects) {
	if s.isName() && !in.Peer.IsZero() {
		s.nameAnswered()
		e.expandName(now, s, fx)
	}
	p := e.peers.get(in.Peer)
	if in.Peer.IsZero() {
		p = s.peerAt(e.peers.sorted)
	}
	isDuplicateOfUs := in.Peer == e.cfg.ID && !s.leadsToThisNode(in, &e.host, e.cfg)
	switch {
	case s.hasOwnID && !isDuplicateOfUs:
		e.links.dropMailbox(s.mailbox, "no other node has this ID", fx)
		e.statics.forget(s)
	case in.Peer == e.cfg.ID:
		why := ownEndpoint
		if s.leadsToThisNode(in, &e.host, e.cfg) {
			fx.note(zre.ID{}, "static endpoint is this node's own endpoint", s.endpoint.String())
		} else {
			why = NoteOwnID
			e.noteOwnID(s.endpoint.String(), fx)
		}
		s.attempt.failed(now, s.mailbox, &Lost{Why: why})
		e.links.dropMailbox(s.mailbox, why, fx)
		s.backoff = staticBackoff.Max
		e.retryStatics(now, s)
	case in.Leaf && e.cfg.Leaf:
		e.staticIsLeaf(now, s, fx)
	case p == nil && in.Peer.IsZero():
		s.mailbox.open = true
		s.greetedAt = now
		e.sendHello(now, s.mailbox, in.Local, nil, fx)
		s.mailbox.lastSeq++
		s.mailbox.send(now, &pingMsg, s.mailbox.lastSeq, fx) // see adoptAnswered
		s.replyTimeout = max(helloTimeout, dialRoundTrips*min(in.RoundTrip, maxLag))
		e.ticks.wake(now.Add(s.replyTimeout))
	case p == nil:
		p = e.discover(now, in.Peer, fx)
		if p == nil {
			e.links.dropMailbox(s.mailbox, "too many peers", fx)
			e.retryStatics(now, s)
			return
		}
		fallthrough
	default:
		e.assignStatic(now, s, p, in, fx)
	}
}

// assignStatic gives p the new mailbox of s, unless p has one that works.
func (e *Engine) assignStatic(now mono.Time, s *staticEndpoint, p *peer, in *Up, fx *Effects) {
	box := s.mailbox
	s.mailbox = nil
	s.peer = p
	s.attempt = Attempt{}
	isFromDNS := s.isName() || s.ofName != nil
	if isFromDNS && p.visible() && p.isFailing(now, e.cfg) {
		// The backoff keeps growing, because resolveAgain repeats the dial until p recovers.
		e.links.dropMailbox(box, "peer is already connected", fx)
		e.followName(now, p, box, fx)
		return
	}
	s.backoff = dialBackoff.First
	if p.canSend() || p.session == sessionResuming || p.session == sessionClosed || p.isOvertaken(box) {
		e.links.dropMailbox(box, "peer is already connected", fx)
		p.probeSoon(now, &e.ticks)
		return
	}
	if p.ownsID() && p.key != box.key {
		fx.note(p.id, "static endpoint belongs to a peer with a different key", s.endpoint.String())
		e.links.dropMailbox(box, "peer has a different key", fx)
		s.peer = nil
		e.retryStatics(now, s)
		return
	}
	e.links.dropMailbox(p.mailbox, "reached by its static endpoint", fx)
	p.mailbox = box
	e.links.outbound[box.link].peer = p
	if !in.Peer.IsZero() {
		p.profile.isGoZyre = true
		p.recv.seqWrap = wrap65536
		e.bind(p, box.key, fx)
	}
	p.rtt.connected(in.RoundTrip)
	e.greet(now, p, in.Local, fx)
	e.enter(now, p, fx)
}

// adoptStatic gives p, which has no mailbox, the one of a static endpoint at an address of p.
func (e *Engine) adoptStatic(now mono.Time, p *peer, fx *Effects) bool {
	if p.mailbox != nil || p.session == sessionClosed {
		return false
	}
	s := e.statics.endpointFor(p)
	if s != nil {
		e.takeStaticMailbox(now, p, s, fx)
	}
	return s != nil
}

// adoptAnswered gives p the mailbox of a static endpoint, because p answered a PING that only that
// mailbox can have sent. This finds p behind NAT, where its HELLO announces a different endpoint. A
// HELLO alone is not sufficient: it may come from another node at the same moment, which would then
// receive p's messages.
func (e *Engine) adoptAnswered(now mono.Time, p *peer, fx *Effects) {
	if s := e.statics.answeredBy(p.key, e.links.inbound[p.recv.link]); s != nil {
		e.takeStaticMailbox(now, p, s, fx)
	}
}

// takeStaticMailbox gives p the mailbox of s.
func (e *Engine) takeStaticMailbox(now mono.Time, p *peer, s *staticEndpoint, fx *Effects) {
	e.links.dropMailbox(p.mailbox, "reached by its static endpoint", fx)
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
	s.backoff = dialBackoff.First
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
		e.statics.forget(s)
		return
	}
	s.attempt.failed(now, s.mailbox, in)
	if !s.remembered {
		fx.note(zre.ID{}, "cannot reach static endpoint", s.endpoint.String()+": "+in.Why)
	}
	e.retryStatics(now, s)
}

// expandName dials the new addresses of name, and stops dialing those that it has lost. It ends no session.
func (e *Engine) expandName(now mono.Time, name *staticEndpoint, fx *Effects) {
	added, removed := e.statics.expand(name, &e.host, fx)
	for _, s := range removed {
		e.links.dropMailbox(s.mailbox, "the host name no longer has this address", fx)
	}
	for _, s := range added {
		s.dialAt = now.Add(e.leaves.spreadDelay(now))
		e.ticks.wake(s.dialAt)
	}
}

// resolveAgain schedules a dial of the host names that have led to p, if its connection is failing. It
// skips other implementations, whose inbox would close our mailbox in favor of a second connection.
func (e *Engine) resolveAgain(now mono.Time, p *peer) {
	if p.profile.isGoZyre && p.isFailing(now, e.cfg) {
		e.retryStatics(now, e.statics.releaseNames(now, p)...)
	}
}

// followName moves p's failing session to the address at which the dial b of a host name has found it.
func (e *Engine) followName(now mono.Time, p *peer, b *mailbox, fx *Effects) {
	hasMoved := b.remote != p.mailbox.remote
	if hasMoved && b.key == p.key {
		e.followPeer(now, p, []zre.Endpoint{endpointOf(b.remote)}, fx)
	}
}
