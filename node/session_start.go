package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/link/zone"
	"github.com/zyremesh/go-zyre/zre"
)

// acceptNewHello starts p's direction of a new session, and ends the previous session if there is one.
func (e *Engine) acceptNewHello(now mono.Time, p *peer, h *peerHello, fx *Effects) {
	wasDialingReplacement := p.canSend() && p.replacement != nil
	p.recv.token = h.session.token
	p.recv.peerMailbox = h.session.mailbox
	if p.recv.helloReceived {
		e.endReplacedSession(now, p, h.msg.Hello, fx)
	}
	p.profile.acknowledges = h.session.token != 0 && announcesAcks(h.msg.Hello.Headers)
	p.hello.unanswered = max(0, p.hello.unanswered-1)
	if p.recv.link != 0 && p.recv.link != h.from.link {
		e.links.closeInbound(p.recv.link, "peer started a new session", &e.ticks, fx)
	}
	p.session = sessionDialing
	p.inboundOpened(h.from, e.cfg, &e.ticks)
	e.takePending(p)
	p.recv.start()
	p.liveness.lastHeard = now
	p.addrs.offered = h.offered
	p.profile.update(h.msg, e.cfg.messageLimits())
	e.budget.chargeTo(h.from.owner(e.cfg), p)

	if p.mailbox == nil && !e.adoptStatic(now, p, fx) {
		e.dialBack(now, p, h, fx)
	}
	if wasDialingReplacement && len(h.offered) > 0 {
		e.addDialEndpoint(now, p, h.offered[0], fx)
	}
	if p.hello.unconfirmed && p.canSend() {
		e.ping(now, p, fx)
	}
	e.enter(now, p, fx)
}

// forgetHello discards the HELLO of a peer that has not entered, and the messages that have followed it.
func (e *Engine) forgetHello(p *peer) {
	p.recv.helloReceived = false
	p.recv.received = 0 // our next HELLO must not acknowledge them
	e.takePending(p)
}

// endReplacedSession ends p's session because of a second HELLO. Normally the peer has forgotten us, so
// we close our mailbox too, and greet it again. But if we have just sent a HELLO, this may be the answer,
// and greeting again would start an endless exchange. If that is uncertain, a PING decides.
//
// For example, both nodes restart the session at the same time, and their HELLOs cross. Each has a HELLO
// that is still unanswered, takes the other's as the answer, and keeps its mailbox. If our recent HELLO
// has been answered already, we also keep the mailbox, but as unconfirmed: ENTER waits for a PING-OK.
func (e *Engine) endReplacedSession(now mono.Time, p *peer, hello *zre.Hello, fx *Effects) {
	weJustSentHello := now.Sub(p.hello.sentAt) < p.retryTimeout(answerWindow, dialRoundTrips)
	rejectsOurResume := p.canSend() && p.mailbox.awaitsResumeAck
	mayBeAnswer := weJustSentHello && !rejectsOurResume && !p.restarted(hello)

	previous := p.mailbox
	switch {
	case p.canSend() && !mayBeAnswer:
		e.links.dropMailbox(previous, "peer started a new session", fx)
		p.promoteReplacement()
	case p.hello.unanswered == 0:
		p.hello.unconfirmed = p.canSend()
	}
	unansweredPings := p.pings.unanswered
	e.endSession(now, p, e.reasonForNewSession(now, p, hello, fx), previous, fx)
	keptMailbox := previous != nil && p.mailbox == previous
	if keptMailbox {
		p.pings.setUnanswered(unansweredPings)
	}
}

// dialBack schedules the dial to a peer whose HELLO has arrived before we had a mailbox.
func (e *Engine) dialBack(now mono.Time, p *peer, h *peerHello, fx *Effects) {
	if !e.canDial(p) {
		fx.note(p.id, "HELLO has no dialable endpoint", h.msg.Hello.Endpoint)
	}
	p.scheduleDial(now, &e.ticks)
	if e.statics.awaitingHello() {
		// That static endpoint may turn out to be this peer's: see adoptAnswered.
		p.dial.nextAt = max(p.dial.nextAt, now.Add(staticAnswerTimeout))
	}
}

// enter opens p's session once its HELLO has arrived and our mailbox is open, so the application never
// sees a peer that it cannot send to.
func (e *Engine) enter(now mono.Time, p *peer, fx *Effects) {
	if p.visible() || !p.recv.helloReceived || !p.canSend() || p.hello.unconfirmed {
		return
	}
	p.hello.backoff = helloTimeout
	p.mailbox.answerWait = answerWait{}
	if p.recv.paused {
		p.liveness.keepAliveAt = now.Add(keepAliveInterval)
	}
	e.emitEnter(now, p, e.shownEndpoint(p), fx)
	e.cancelDialsTo(now, p, fx)
	e.sendFirstPing(now, p, fx)
	e.relay.queue(p)
	e.ticks.wake(e.deadline(p))
}

// enterBriefly delivers the messages of a peer that has left before this node could reach it,
// between an ENTER and an EXIT. The peer's Whisper had succeeded.
func (e *Engine) enterBriefly(now mono.Time, p *peer, fx *Effects) {
	hasMessages := slices.ContainsFunc(p.recv.pending, func(m zre.Msg) bool {
		return m.Kind == zre.KindWhisper || m.Kind == zre.KindShout
	})
	eps := p.endpoints(e.statics)
	if hasMessages && len(eps) > 0 {
		e.emitEnter(now, p, zone.Format(eps[0]), fx)
	}
}

// emitEnter reports ENTER to the application, followed by the messages that p has sent so far.
func (e *Engine) emitEnter(now mono.Time, p *peer, endpoint string, fx *Effects) {
	p.session = sessionOpen
	p.hasEnteredWithToken = true
	p.liveness.lastHeard = now
	p.profile.endpoint = endpoint
	e.peers.noteEntered(now, p)
	e.leaves.countEntered(now, p, e.peers.sorted)
	e.pingPredecessors(now, p, fx)
	fx.Events = append(fx.Events, Event{
		Kind: Enter, Peer: p.id, Name: p.profile.name, Headers: headerMap(p.profile.headers), Endpoint: p.profile.endpoint,
	})
	for _, g := range p.profile.groups {
		e.members.add(g, p)
		e.elections.memberJoined(p, g)
		fx.Events = append(fx.Events, Event{Kind: Join, Peer: p.id, Name: p.profile.name, Group: g})
	}
	if p.recv.received > 0 {
		e.oweAck(now, p, 0, 0)
	}
	pending := e.takePending(p)
	for i := range pending {
		if !p.visible() {
			return // one of the messages ended the session
		}
		e.message(now, p, &pending[i], fx)
	}
}

func headerMap(hs zre.Headers) map[string]string {
	m := make(map[string]string, len(hs))
	for _, h := range hs {
		if _, dup := m[h.Name]; !dup {
			m[h.Name] = h.Value
		}
	}
	return m
}
