package node

import (
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A sender cannot distinguish a slow application from a stopped one by watching TCP: the window
// reopens in steps of hundreds of kilobytes, which may be minutes apart. The receiver therefore
// reports that its application makes progress. The report is sent on the connection that is paused,
// whose reverse direction is otherwise unused. On the receiver's own mailbox it could wait behind a
// backlog, if both applications are slow.

// readingReportInterval is the minimum time between two reports on one connection.
const readingReportInterval = 200 * time.Millisecond

// readingText is the report.
const readingText = "reading"

// consumed notifies the peer behind a paused link that the application is still receiving events.
func (e *Engine) consumed(now mono.Time, in *Consumed, fx *Effects) {
	p := e.links.sessionPeer(in.Link)
	if p == nil || !p.visible() {
		return
	}
	l := e.links.inbound[in.Link]
	isDue := now.Sub(p.recv.readingReportedAt) >= readingReportInterval
	if p.recv.peerMailbox != 0 && isDue && l.queuedReports == 0 {
		p.recv.readingReportedAt = now
		l.report(readingText, fx)
	}
	if !p.isLossless() {
		e.acknowledgeProgress(now, p, fx) // third-party peers do not understand the report
	}
}

// readMailbox handles messages that arrive on a mailbox. Everything but a report is ignored.
func (e *Engine) readMailbox(now mono.Time, in *Read, fx *Effects) {
	d := e.links.outbound[in.Link]
	if d == nil || d.peer == nil {
		return
	}
	isCurrent := d.peer.mailbox == d.mailbox && d.peer.isConnected()
	for i := range in.Msgs {
		m := &in.Msgs[i]
		ack, isAck := strings.CutPrefix(m.Node, ackReportPrefix)
		request, wantsReverse := strings.CutPrefix(m.Node, reverseRequestPrefix)
		other, isDuplicate := strings.CutPrefix(m.Node, duplicateReportPrefix)
		switch {
		case m.Kind != zre.KindLeader || m.Group != sessionHeader:
		case isDuplicate:
			if at, err := zre.ParseEndpoint(other); err == nil {
				e.noteOwnID(at.String()+", according to peer "+d.peer.id.String()[:6], fx)
			}
		case wantsReverse && d.peer.mailbox == d.mailbox: // the peer may have entered first
			d.peer.reverseRequested(now, request, e.cfg, &e.ticks)
		case isAck && isCurrent:
			d.peer.handleAckReport(now, ack, e.cfg, fx)
		case d.mailbox.credit.update(m.Node) && isCurrent:
			d.mailbox.readingReportedAt = now
			d.mailbox.progressReportedAt = now
			d.peer.recordAlive(now, e.cfg, fx)
		}
	}
	if isCurrent && d.peer.heldShouts != nil {
		e.releaseHeld(now, d.peer, fx)
	}
}

// keepPausedAlive sends a sign of life to a peer whose link is paused. While the application makes
// progress, the pause has no time limit, so the answers to PINGs would eventually overflow the
// peer's queue. An acknowledgment needs no answer.
func (e *Engine) keepPausedAlive(now mono.Time, p *peer, fx *Effects) {
	p.liveness.keepAliveAt = now.Add(keepAliveInterval)
	switch {
	case now.Sub(p.recv.readingReportedAt) >= e.cfg.Expired:
		e.ping(now, p, fx)
	case p.mailbox.queue.msgs == 0:
		e.sendAck(now, p, fx)
	}
}
