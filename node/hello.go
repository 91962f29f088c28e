package node

import (
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// greet opens a mailbox that has just connected: it sends HELLO with sequence 1, first and
// once. RFC 36, "The HELLO Command". HELLO is made now, not when the dial began, so that
// groups and status are up to date and the endpoint is the address by which we reach this
// peer.
func (e *Engine) greet(now mono.Time, p *peer, b *mailbox, local netip.AddrPort, fx *Effects) {
	b.open = true
	p.hello.unconfirmed = false
	if !p.recv.helloReceived {
		p.hello.countUnanswered()
	}
	p.hello.sentAt = now
	if !p.profile.isGoZyre {
		e.sendHello(now, b, local, nil, fx)
		e.mailboxOpened(now, p, fx)
		return
	}
	b.ledger = ledger{token: max(1, e.tokenSource.Uint64())}
	e.sendHello(now, b, local, e.sessionInfo(p), fx)
	e.mailboxOpened(now, p, fx)
}

// sendHello queues HELLO as the first message of b, with t if it is not nil.
func (e *Engine) sendHello(now mono.Time, b *mailbox, local netip.AddrPort, t *sessionInfo, fx *Effects) {
	m := e.helloMsg(endpointOf(netip.AddrPortFrom(local.Addr().Unmap(), e.cfg.Port)), e.sessionHeaders(t))
	b.lastSeq = 1
	e.queue(now, b, m, b.lastSeq, fx)
}

// sessionHeaders returns the headers that only peers of this library get. For others, t is nil.
func (e *Engine) sessionHeaders(t *sessionInfo) []zre.Header {
	switch {
	case t == nil:
		return nil
	case e.announcesLimits:
		return []zre.Header{t.header(), e.messageLimits().header()}
	}
	return []zre.Header{t.header()}
}

// helloMsg returns our HELLO, with extra after the configured headers.
func (e *Engine) helloMsg(ep zre.Endpoint, extra []zre.Header) *zre.Msg {
	headers := append(slices.Clip(e.cfg.Headers), extra...)
	if len(e.cfg.Advertise) > 0 {
		ep = e.cfg.Advertise[0]
	}
	return &zre.Msg{
		Kind: zre.KindHello, Seq: 1, Status: e.joined.status,
		Hello: &zre.Hello{
			Endpoint: ep.String(), Groups: slices.Clone(e.joined.names),
			Name: e.cfg.Name, Headers: headers,
		},
	}
}

// hello handles a HELLO, which starts a session in which the peer sends to us.
func (e *Engine) hello(now mono.Time, l *inbound, m *zre.Msg, fx *Effects) {
	if why := e.checkHelloOrigin(l, m); why != "" {
		e.refuse(now, l, why, l.remote.String(), fx)
		return
	}
	if !e.helloFitsBudget(l, m.Hello) {
		e.refuse(now, l, overBudgetText, e.budgetInfo(), fx)
		return
	}
	said := e.offeredOn(l, m.Hello)
	if c, ok := m.Hello.Headers.Get(clusterHeader); ok && c != e.cfg.Cluster && c != "" && e.cfg.Cluster != "" {
		e.rejectCluster(now, l, m, c, fx)
		return
	}
	if len(m.Hello.Groups) > e.cfg.Limits.Groups {
		e.refuse(now, l, "HELLO with more groups than Limits.Groups allows", l.remote.String(), fx)
		return
	}
	p := e.peers.get(l.id)
	if p != nil && p.recv.helloReceived && p.recv.link > l.link {
		e.closeInbound(l.link, "another connection uses the same routing identity", fx)
		return
	}
	if len(said) > 0 {
		e.checkIncarnation(l.id, m.Hello, said[0], fx)
	}
	var greeted *mailbox
	if len(said) > 0 && addrOf(said[0]).Addr() == l.remote {
		greeted = e.evict(now, addrOf(said[0]), l.id, l.key, fx) // a HELLO may evict only peers on the sender's own host
	}
	if p == nil {
		if p = e.discover(now, l.id, fx); p == nil {
			e.dropMailbox(greeted, "too many peers", fx)
			e.refuse(now, l, "HELLO refused: too many peers", l.remote.String(), fx)
			return
		}
	}
	e.bind(p, l.key, fx)
	e.adoptGreeted(now, p, greeted, fx)
	said = slices.DeleteFunc(said, func(ep zre.Endpoint) bool { return e.endpointTaken(addrOf(ep), l.id) })
	e.cancelRepeat(p, "the peer has answered", fx)
	t := parseSessionInfo(m.Hello)
	p.useToken(t.token)
	if t.peerToken != 0 && p.mailbox != nil && p.mailbox.ledger.token == t.peerToken {
		p.mailbox.ledger.ack(t.received)
	}
	if t.resumes && !p.missedFirstHello(&t) {
		e.handleResumeRequest(now, p, l, m, &t, said, fx)
		return
	}
	if p.isRepeat(&t, m.Hello) {
		e.acceptResume(now, p, l, m, &t, said, fx)
		return
	}
	p.recv.token = t.token
	p.recv.peerMailbox = t.mailbox
	e.startSession(now, p, l, m, said, fx)
	if t.resumes {
		e.sendAck(now, p, fx)
	}
}

// checkHelloOrigin returns why a HELLO cannot be the first message of another node, or "" if it can.
func (e *Engine) checkHelloOrigin(l *inbound, m *zre.Msg) string {
	if l.id == e.cfg.ID || l.id.IsZero() {
		return "HELLO has no ID or this node's own ID"
	}
	if m.Seq != 1 {
		return "HELLO sequence number is not 1"
	}
	// Containers on different hosts can have the same address and port, so the source decides.
	ep, err := zre.ParseEndpoint(m.Hello.Endpoint)
	if err == nil && e.isThisHost(l.remote) && e.isOwnInbox(addrOf(ep)) {
		return "HELLO announces this node's own endpoint"
	}
	return e.checkSender(l, m)
}

// refuse closes an inbound connection, and ends the session that it carries, if any.
func (e *Engine) refuse(now mono.Time, l *inbound, why, info string, fx *Effects) {
	e.note(l.id, why, info, fx)
	if p := l.peer; p != nil && p.recv.link == l.link {
		e.exit(now, p, ReasonProtocol, fx)
		return
	}
	e.links.forgetInbound(l)
	fx.Closes = append(fx.Closes, Close{Link: l.link, Reason: why})
}

// rejectCluster refuses a peer of another cluster. The peer is not dialed while its beacons
// continue. But it has to receive a HELLO of ours, or it would keep sending its own.
func (e *Engine) rejectCluster(now mono.Time, l *inbound, m *zre.Msg, cluster string, fx *Effects) {
	e.otherClusterHellos++
	p := e.peers.get(l.id)
	if p == nil || p.phase != phaseOtherCluster {
		e.note(l.id, "refused a peer from a different cluster", cluster, fx)
	}
	if p == nil {
		p = e.discover(now, l.id, fx)
	}
	if p != nil && p.recv.helloReceived {
		box := p.mailbox
		e.dropMailbox(p.mailbox, "another cluster", fx)
		e.dropMailbox(p.replacement, "another cluster", fx)
		p.mailbox = nil
		p.replacement = nil
		e.closeInbound(p.recv.link, "another cluster", fx)
		e.endSession(now, p, ReasonReplaced, box, fx)
	}
	e.closeInbound(l.link, "another cluster", fx)
	if p == nil {
		return
	}
	e.bind(p, l.key, fx)
	if p.mailbox == nil && now >= p.hello.sentAt.Add(helloTimeout) {
		p.phase = phaseKnown
		p.addrs.offered = e.offeredOn(l, m.Hello) // temporarily, so that this one dial can start
		p.requestDial(now)
		e.tickDial(now, p, fx)
	}
	p.phase = phaseOtherCluster
	p.dial.nextAt = mono.Never
	p.liveness.lastHeard = now
	p.profile.name = m.Hello.Name
	p.profile.cluster = cluster
	p.profile.headers = shownHeaders(m.Hello.Headers)
	e.chargeTo(e.ownerOf(l), p)
}
