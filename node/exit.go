package node

import "github.com/zyremesh/go-zyre/internal/mono"

// exit removes p and closes its connections, with EXIT if it had entered. A later beacon or
// HELLO adds it again.
func (e *Engine) exit(now mono.Time, p *peer, reason string, fx *Effects) {
	if !p.visible() && p.addrs.hinted {
		e.hintExpired(p.id, fx)
	}
	box := p.mailbox
	e.dropMailbox(p.mailbox, reason, fx)
	e.dropMailbox(p.replacement, reason, fx)
	p.mailbox = nil
	p.replacement = nil
	if p.recv.link != 0 {
		e.closeInbound(p.recv.link, reason, fx)
	}
	e.endSession(now, p, reason, box, fx)
	e.refund(p)
	e.peers.remove(p)
	e.prunePorts()
	e.retryStatics(now, p)
	if e.introduced.contains(p.id) {
		e.reintroduceAfter(now.Add(reintroduceDelay))
	}
}

// endSession ends p's session, with EXIT if it had entered, but keeps p and its links. EXIT
// counts the unconfirmed messages of box.
func (e *Engine) endSession(now mono.Time, p *peer, reason string, box *mailbox, fx *Effects) {
	visible := p.visible()
	if visible {
		fx.Events = append(fx.Events, Event{
			Kind: Exit, Peer: p.id, Name: p.profile.name, Reason: reason, Lost: box.unacked() + p.heldShouts.len(),
		})
		e.exitDuringFlush(now, p, &fx.Events[len(fx.Events)-1], fx)
	}
	p.heldShouts = nil
	e.endPaths(p, fx)
	for _, g := range p.profile.groups {
		e.members.remove(g, p)
		e.memberLeft(p, g)
	}
	if box != nil {
		box.ledger.reset()
	}
	if p.reconnecting() && p.mailbox != nil && !e.links.isLive(p.mailbox) {
		p.mailbox = nil // the last dial has failed, and the next is not due yet
	}
	p.profile.groups = nil
	e.updateCharge(p)
	if visible {
		p.phase = phaseKnown
		p.resetBackoff(now)
	} else {
		p.recv.received = 0 // the application has not received these messages
	}
	p.recv.helloReceived = false
	p.liveness.state = StateReady
	e.takePending(p)
	p.pings.unanswered = 0
	p.liveness.mailboxSuspectSince = mono.Never
	p.deadlines.resume = mono.Never
	p.deadlines.leave = mono.Never
	p.recv.linkLostAt = mono.Never
	p.liveness.lastHeard = now
	e.markActive(p, mono.Never)
}
