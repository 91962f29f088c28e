package node

import (
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// sendAck acknowledges the messages that this node has read from p: which of p's mailboxes carries
// the session, how many PINGs arrived on it, and how many whispers and shouts arrived in total. The
// answers to those PINGs may have been lost with one of our mailboxes. The message is a LEADER for
// a group without members, which other implementations ignore.
func (e *Engine) sendAck(now mono.Time, p *peer, fx *Effects) {
	if p.canSend() && p.recv.peerMailbox != 0 {
		e.sendControl(now, p, p.ackMsg(), fx)
	}
}

func (p *peer) ackMsg() *zre.Msg {
	return &zre.Msg{Kind: zre.KindLeader, Group: sessionHeader, Node: fmt.Sprintf("%d,%d,%d", p.recv.peerMailbox, p.recv.pingsOnLink, p.recv.received)}
}

// handleAck handles an acknowledgment sent by the peer's sendAck.
func (e *Engine) handleAck(now mono.Time, p *peer, text string) {
	var box Link
	var asked int
	var read int64
	if n, err := fmt.Sscanf(text, "%d,%d,%d", &box, &asked, &read); n != 3 || err != nil || !p.canSend() || p.mailbox.link != box {
		return
	}
	b := p.mailbox
	b.awaitsResumeAck = false
	b.ledger.ack(read)
	if strings.HasSuffix(text, movingSuffix) {
		b.progressReportedAt = now
	}
	open := max(0, b.pingsSent-asked)
	if open >= p.pings.unanswered {
		return // these PINGs are still unanswered
	}
	if p.pings.unanswered, p.pings.firstAt = open, mono.Never; open == 0 {
		p.liveness.mailboxSuspectSince = mono.Never
	}
}
