package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// This file is the receiver's side of resuming a session. resume_request.go is the sender's side, and
// session.go has an overview.

// acceptResume moves p's direction of the session to the connection that brought h. The application
// sees only the groups that p has joined or left meanwhile. The state of the session, which describes
// our own mailbox, does not change.
func (e *Engine) acceptResume(now mono.Time, p *peer, h *peerHello, fx *Effects) {
	if p.recv.link != 0 && p.recv.link != h.from.link {
		e.links.closeInbound(p.recv.link, "session resumed on "+h.from.link.String(), &e.ticks, fx)
	}
	p.inboundOpened(h.from, e.cfg, &e.ticks)
	p.recv.lastSeq = 1
	p.recv.pingsOnLink = 0
	p.recv.peerMailbox = h.session.mailbox
	p.recv.duplicatesLeft = p.recv.received - h.session.notResent()
	p.recv.countInboundResume(h.session.sent)
	if p.isLossless() && p.recv.resumes.futile >= stallResumes {
		fx.Stalls = append(fx.Stalls, Stall{Peer: p.id, Inbound: true})
	}

	p.addrs.offered = h.offered
	p.profile.headers = shownHeaders(h.msg.Hello.Headers)
	p.departure.isReportedGone = false
	p.recordAlive(now, e.cfg, fx)
	e.leaves.noteCount(now, p, parseLeafCount(h.msg.Hello), e.peers.sorted)
	e.syncGroups(p, h.msg, fx)
	e.budget.chargeTo(h.from.owner(e.cfg), p)

	e.checkOwnMailbox(now, p, h, fx)
	e.sendAck(now, p, fx)
	e.reportAck(now, p, "", fx)
	if p.replacement != nil {
		p.replacement.hasRequestedReverse = false // that may have been lost with p's previous mailbox
		e.ticks.markActive(p, max(now, p.reverseRequestDue()))
	}
}

// rejectResume ends the session in both directions, and prepares a new one. There is no message for a
// rejection: p learns of it from our next HELLO, which has a new token, and answers with its own.
func (e *Engine) rejectResume(now mono.Time, p *peer, h *peerHello, reason string, fx *Effects) {
	const why = "session cannot be resumed"
	h.from.resumeDeclined = true
	ended := p.mailbox
	// A mailbox that p does not know yet can start the next session, unless it has carried messages
	// of this one: p would see no EXIT between those and the ones after our next ENTER.
	if h.session.quotesOurToken(p) || (p.canSend() && p.mailbox.ledger.sent > 0) {
		p.token = 0
		if p.canSend() {
			e.links.dropMailbox(p.mailbox, why, fx)
			p.promoteReplacement()
		}
	}
	if p.recv.link != 0 {
		e.links.closeInbound(p.recv.link, why, &e.ticks, fx)
	}
	e.endSession(now, p, reason, ended, fx)
	p.addrs.offered = h.offered
	if p.mailbox == nil {
		p.scheduleDial(now, &e.ticks)
	}
}

// syncGroups reports the JOINs and LEAVEs that were lost with p's previous mailbox, by comparing its
// groups with those in the HELLO m.
func (e *Engine) syncGroups(p *peer, m *zre.Msg, fx *Effects) {
	p.profile.status = m.Status
	current := validGroups(m.Hello)
	for _, g := range slices.Clone(p.profile.groups) {
		if _, isMember := slices.BinarySearch(current, g); !isMember {
			e.removeFromGroup(p, g, fx)
		}
	}
	for _, g := range m.Hello.Groups {
		if checkGroup(g) == nil {
			e.addToGroup(p, g, fx)
		}
	}
}
