package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// stop starts the shutdown of the node. go-zyre peers get GOODBYE immediately, queued behind all
// earlier messages. Other peers learn of it from our leaving beacon, which can overtake TCP, and
// zyre.js and C then drop unread messages. So peers that still have messages to read are sent a
// PING first, and the node waits up to stopTimeout for their replies before it leaves.
func (e *Engine) stop(now mono.Time, atOnce bool, fx *Effects) {
	if !e.stopping {
		e.endFlush(fx)
		e.startStopping(now, fx)
	}
	if atOnce {
		e.ticks.next = now
	}
	e.tickStopping(now, fx)
}

// startStopping sends GOODBYE, or a PING to peers that still have something to read.
func (e *Engine) startStopping(now mono.Time, fx *Effects) {
	e.stopping = true
	e.ticks.next = now.Add(stopTimeout)
	for _, p := range slices.Clone(e.peers.sorted) { // a PING may close a peer whose queue is full
		e.links.closeAfterFlush(p.replacement, fx)
		p.replacement = nil
		e.links.cancelHandover(p, "stop", fx)
		if e.cfg.Beacon && !p.profile.isGoZyre && p.visible() && p.canSend() && p.mailbox.unacked() > 0 {
			e.ping(now, p, fx)
			continue
		}
		p.pings.unanswered = 0
		e.links.sayGoodbye(p, fx)
	}
	for _, s := range e.statics {
		if s.awaitingHello() {
			s.mailbox.lastSeq++
			fx.Sends = append(fx.Sends, Send{Link: s.mailbox.link, Seq: s.mailbox.lastSeq, Msg: &goodbyeMsg})
		}
		e.links.closeAfterFlush(s.mailbox, fx)
	}
}

// stepStopping handles inputs while the node stops. Only answers to its PINGs matter.
func (e *Engine) stepStopping(now mono.Time, in Input, fx *Effects) {
	switch in := in.(type) {
	case *Read:
		if p := e.links.sessionPeer(in.Link); p != nil {
			for i := range in.Msgs {
				if in.Msgs[i].Kind == zre.KindPingOK {
					e.pingOK(now, p)
				}
			}
		}
	case *Lost:
		if l := e.links.inbound[in.Link]; l != nil && l.peer != nil {
			l.peer.pings.unanswered = 0 // the peer can no longer answer
		}
		if d := e.links.outbound[in.Link]; d != nil && d.peer != nil {
			d.peer.pings.unanswered = 0
		}
		delete(e.links.outbound, in.Link)
	}
	e.tickStopping(now, fx)
}

// tickStopping stops the node once no peer has anything left to read, or the time is up. It
// sends GOODBYE to the peers that were waited for and the leaving beacon, three times as it
// may be lost, and reports STOP. The driver closes the inbound connections.
func (e *Engine) tickStopping(now mono.Time, fx *Effects) {
	unread := func(p *peer) bool { return p.pings.unanswered > 0 }
	if now < e.ticks.next && slices.ContainsFunc(e.peers.sorted, unread) {
		return
	}
	for _, p := range e.peers.sorted {
		e.links.sayGoodbye(p, fx)
	}
	if e.cfg.sendsBeacons() {
		fx.Beacons = append(fx.Beacons, Beacon{}, Beacon{}, Beacon{})
	}
	fx.Events = append(fx.Events, Event{Kind: Stop, Peer: e.cfg.ID, Name: e.cfg.Name})
	e.stopped = true
	e.ticks.next = mono.Never
}

// sayGoodbye sends GOODBYE to p, if it was sent HELLO, and closes its mailbox. NetMQ gets none, as
// it fails on messages that it does not recognize. go-zyre peers are first sent an
// acknowledgment, so that their EXIT counts only the other messages as lost.
func (t *linkTable) sayGoodbye(p *peer, fx *Effects) {
	mayBeNetMQ := !p.profile.isGoZyre && isSwappedUUID(p.id)
	if p.canSend() && t.isLive(p.mailbox) && !mayBeNetMQ {
		// Messages that still wait for ENTER never reach the application.
		if p.visible() && p.recv.peerMailbox != 0 && p.recv.received > 0 {
			fx.Sends = append(fx.Sends, Send{Link: p.mailbox.link, Seq: p.nextSeq(p.mailbox), Msg: p.recv.ackMsg()})
		}
		fx.Sends = append(fx.Sends, Send{Link: p.mailbox.link, Seq: p.nextSeq(p.mailbox), Msg: &goodbyeMsg})
	}
	t.closeAfterFlush(p.mailbox, fx)
	p.mailbox = nil
}

// closeAfterFlush closes a mailbox once its queue is sent.
func (t *linkTable) closeAfterFlush(b *mailbox, fx *Effects) {
	if b != nil {
		t.closeMailbox(b, Close{Flush: b.open, Reason: "stop"}, fx)
	}
}
