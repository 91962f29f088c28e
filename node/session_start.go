package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// startSession starts p's session on l. A second HELLO ends the previous session. Our mailbox is
// closed too, because the peer has forgotten what we sent on it, unless its HELLO is the reply to
// ours. If that is uncertain, a PING decides. A HELLO from a new run of the peer is never a reply,
// because our messages went to the previous run.
func (e *Engine) startSession(now mono.Time, p *peer, l *inbound, m *zre.Msg, said []zre.Endpoint, fx *Effects) {
	answer := now.Sub(p.hello.sentAt) < p.scaledTimeout(answerWindow, dialRoundTrips) &&
		!p.restarted(m.Hello) && !(p.canSend() && p.mailbox.awaitsResumeAck)
	redialled := p.canSend() && p.replacement != nil
	if p.recv.helloReceived {
		box := p.mailbox
		switch {
		case p.canSend() && !answer:
			e.dropMailbox(p.mailbox, "peer started a new session", fx)
			p.mailbox = p.replacement
			p.replacement = nil
		case p.hello.unanswered == 0:
			p.hello.unconfirmed = p.canSend()
		}
		open := p.pings.unanswered
		e.endSession(now, p, ReasonReplaced, box, fx)
		if box != nil && p.mailbox == box {
			p.pings.unanswered = open
			p.pings.firstAt = mono.Never // they are still unanswered
		}
	}
	p.hello.unanswered = max(0, p.hello.unanswered-1)
	if p.recv.link != 0 && p.recv.link != l.link {
		e.closeInbound(p.recv.link, "peer started a new session", fx)
	}
	p.phase = phaseKnown
	p.recv.helloReceived = true
	e.inboundOpened(p, l)
	p.liveness.lastHeard = now
	p.recv.lastSeq = 1
	p.profile.status = m.Status
	p.recv.received = 0
	p.recv.duplicatesLeft = 0
	p.recv.pingsOnLink = 0
	e.takePending(p)
	p.addrs.offered = said
	p.profile.name = m.Hello.Name
	p.profile.headers = shownHeaders(m.Hello.Headers)
	p.profile.limits = e.messageLimits().within(m.Hello)
	p.profile.cluster, _ = m.Hello.Headers.Get(clusterHeader)
	p.profile.groups = validGroups(m.Hello)
	e.chargeTo(e.ownerOf(l), p)
	if p.mailbox == nil && !e.adoptStatic(now, p, fx) {
		if !e.canDial(p) {
			e.note(p.id, "HELLO has no dialable endpoint", m.Hello.Endpoint, fx)
		}
		e.scheduleDial(now, p)
		if e.awaitingStatic() {
			p.dial.nextAt = max(p.dial.nextAt, now.Add(staticAnswerTimeout)) // the static endpoint may be this peer's: see adoptAnswered
		}
	}
	if redialled && len(said) > 0 {
		e.addDialEndpoint(now, p, said[0], fx)
	}
	if p.hello.unconfirmed && p.canSend() {
		e.ping(now, p, fx)
	}
	e.markActive(p, mono.Never)
	e.enter(now, p, fx)
}

// enter makes p visible once its HELLO has arrived and our mailbox is open. So the application
// never sees a peer that it cannot send to.
func (e *Engine) enter(now mono.Time, p *peer, fx *Effects) {
	if p.visible() || !p.recv.helloReceived || !p.canSend() || p.hello.unconfirmed {
		return
	}
	p.hello.backoff = helloTimeout
	if p.recv.paused {
		p.liveness.keepAliveAt = now.Add(keepAliveInterval)
	}
	e.emitEnter(now, p, e.shownEndpoint(p), fx)
	e.queueIntroduction(p)
	e.wake(e.deadline(p))
}

// enterBriefly delivers the messages of a peer that has left before this node could reach it,
// between an ENTER and an EXIT. The peer's Whisper had succeeded.
func (e *Engine) enterBriefly(now mono.Time, p *peer, fx *Effects) {
	said := slices.ContainsFunc(p.recv.pending, func(m zre.Msg) bool {
		return m.Kind == zre.KindWhisper || m.Kind == zre.KindShout
	})
	eps := e.endpoints(p)
	if said && len(eps) > 0 {
		e.emitEnter(now, p, eps[0].String(), fx)
	}
}

// emitEnter reports ENTER to the application, followed by the messages that p has sent so far.
func (e *Engine) emitEnter(now mono.Time, p *peer, endpoint string, fx *Effects) {
	p.phase = phaseEntered
	p.liveness.state = StateReady
	p.liveness.lastHeard = now
	p.profile.endpoint = endpoint
	fx.Events = append(fx.Events, Event{
		Kind: Enter, Peer: p.id, Name: p.profile.name, Headers: headerMap(p.profile.headers), Endpoint: p.profile.endpoint,
	})
	for _, g := range p.profile.groups {
		e.members.add(g, p)
		e.memberJoined(p, g)
		fx.Events = append(fx.Events, Event{Kind: Join, Peer: p.id, Name: p.profile.name, Group: g})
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
