package node

import (
	"fmt"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A sender learns what has arrived from a PING-OK, from the peer's HELLO, and from the acknowledgments in
// this file. These are sent on the receiver's own mailbox, in order with its PING-OKs: after a resume, and
// before GOODBYE. Lossless sessions add the reports in ack_report.go.

// ackFormat is the text of an acknowledgment: the sender's mailbox that it refers to, the PINGs that
// arrived from that mailbox, and the whispers and shouts that arrived in the whole session.
const ackFormat = "%d,%d,%d"

// sendAck acknowledges what we have received from p, if p is a go-zyre node.
func (e *Engine) sendAck(now mono.Time, p *peer, fx *Effects) {
	if p.canSend() && p.recv.peerMailbox != 0 {
		e.sendControl(now, p, p.recv.ackMsg(), fx)
	}
}

// ackMsg returns an acknowledgment for the peer. ZRE has no such message, so it is a LEADER for a group
// without members.
func (r *recvState) ackMsg() *zre.Msg {
	text := fmt.Sprintf(ackFormat, r.peerMailbox, r.pingsOnLink, r.received)
	return &zre.Msg{Kind: zre.KindLeader, Group: sessionHeader, Node: text}
}

// handleAck handles an acknowledgment from p. One that refers to our current mailbox also confirms that
// p has accepted our request to resume. Any other is outdated, and is ignored.
func (p *peer) handleAck(now mono.Time, text string, cfg *Config) {
	var link Link
	var pingsReceived int
	var received int64
	if _, err := fmt.Sscanf(text, ackFormat, &link, &pingsReceived, &received); err != nil {
		return
	}
	b := p.mailbox
	if !p.canSend() || b.link != link {
		return
	}
	b.awaitsResumeAck = false
	p.pings.mayBeStale = false
	p.acknowledged(now, received, cfg)
	// The PING-OKs may have been lost with p's previous mailbox, so PINGs that arrived count as answered.
	pingsInFlight := max(0, b.pingsSent-pingsReceived)
	if pingsInFlight < p.pings.unanswered {
		p.pings.setUnanswered(pingsInFlight)
		if pingsInFlight == 0 {
			p.liveness.mailboxSuspectSince = mono.Never
		}
	}
}
