package node

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// handleResumeRequest handles a HELLO that asks to resume p's session. If everything that p sent has
// arrived, or will be resent, the session resumes, and the application sees only what has changed.
// Otherwise the session ends and both sides start a new one: p answers a HELLO that it does not
// know with its own.
func (e *Engine) handleResumeRequest(now mono.Time, p *peer, l *inbound, m *zre.Msg, t *sessionInfo, said []zre.Endpoint, fx *Effects) {
	whole := t.sent-t.resent <= p.recv.received && p.recv.received <= t.sent
	mine := p.mailbox != nil && p.mailbox.ledger.token == t.peerToken
	if !p.visible() || p.recv.token != t.token || !whole || !mine {
		reason := ReasonReplaced
		if p.visible() && p.recv.token == t.token && !whole {
			e.note(p.id, "messages from the peer were lost", fmt.Sprintf("%d sent, %d of them resent, %d read", t.sent, t.resent, p.recv.received), fx)
			reason = ReasonSequence
		}
		l.resumeDeclined = true
		e.rejectResume(now, p, t, reason, fx)
		p.addrs.offered = said
		if p.mailbox == nil {
			e.scheduleDial(now, p)
		}
		return
	}
	e.acceptResume(now, p, l, m, t, said, fx)
}

// acceptResume makes l the connection of p's session, after the HELLO m.
func (e *Engine) acceptResume(now mono.Time, p *peer, l *inbound, m *zre.Msg, t *sessionInfo, said []zre.Endpoint, fx *Effects) {
	if p.recv.link != 0 && p.recv.link != l.link {
		e.closeInbound(p.recv.link, "session resumed on "+l.link.String(), fx)
	}
	e.inboundOpened(p, l)
	p.recv.lastSeq = 1
	p.recv.pingsOnLink = 0
	p.recv.peerMailbox = t.mailbox
	p.addrs.offered = said
	p.recv.duplicatesLeft = p.recv.received - (t.sent - t.resent)
	p.profile.headers = shownHeaders(m.Hello.Headers)
	e.recordAlive(now, p)
	e.syncGroups(p, m, fx)
	e.chargeTo(e.ownerOf(l), p)
	e.markActive(p, mono.Never)
	e.checkReturnPath(now, p, l, t.unanswered > 0, fx)
	e.sendAck(now, p, fx)
}

// rejectResume ends a session that cannot be resumed.
func (e *Engine) rejectResume(now mono.Time, p *peer, t *sessionInfo, reason string, fx *Effects) {
	box := p.mailbox
	// A mailbox that p does not know yet can start the next session, unless it has carried messages
	// of this one: p would see no EXIT between those and the ones after our next ENTER.
	if p.canSend() && (p.mailbox.ledger.token == t.peerToken || p.mailbox.ledger.sent > 0) {
		e.dropMailbox(p.mailbox, "session cannot be resumed", fx)
		p.mailbox = p.replacement
		p.replacement = nil
	}
	if p.recv.link != 0 {
		e.closeInbound(p.recv.link, "session cannot be resumed", fx)
	}
	e.endSession(now, p, reason, box, fx)
}

// syncGroups applies the groups in a HELLO that resumes a session.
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
