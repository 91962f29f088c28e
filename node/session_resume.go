package node

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// canResume reports whether this node may ask p to resume the session over a new mailbox. The
// mailbox before it broke, or leads to an address that p has left. p decides, see
// acceptResume. On direct paths, another port means another process, which cannot resume.
func (p *peer) canResume(before *mailbox) bool {
	if !p.visible() || before.token == 0 || p.recv.token == 0 {
		return false
	}
	portsAreComparable := p.route().Path == Direct && p.box.path == Direct
	return !portsAreComparable || before.port() == p.box.remote.Port()
}

// resumeSession asks p to resume the session over its new mailbox, and repeats the messages
// that p may not have read. If p declines, it ignores everything on this mailbox until the
// next HELLO, so no message can end up in the wrong session.
func (e *Engine) resumeSession(now mono.Time, p *peer, before *mailbox, local netip.AddrPort, fx *Effects) {
	b := p.box
	b.sendState, b.up = before.sendState, true
	b.countResume(now, before, &e.cfg)
	b.resumePending, p.live.mailboxSuspectAt = true, mono.Never
	p.profile.endpoint = e.shownEndpoint(p)
	lastResumeFailed := p.live.lastHeard < p.hello.last
	p.phase, p.hello.last, p.due.reconnect = phaseEntered, now, mono.Never
	again := e.unackedMsgs(b)
	t := e.sessionInfo(p)
	t.resumes, t.sent, t.resent = true, b.sent, int64(len(again))
	if grace := e.answerGrace(p); p.live.openPings > 0 && now.Sub(p.live.lastHeard) >= grace && now.Sub(p.oldestPingAt()) >= grace {
		t.unanswered = 1
	}
	asked := p.live.openPings > 0
	p.live.openPings, p.live.firstPingAt = 0, mono.Never
	e.sendHello(now, b, local, t, fx)
	for _, m := range again {
		e.queue(now, b, m, p.nextSeq(b), fx)
	}
	for _, el := range e.elections.sorted { // its ELECT may have been lost
		if slices.Contains(e.groups[el.group], p) && !slices.Contains(el.newMembers, p) {
			el.newMembers = append(el.newMembers, p)
			e.elections.markDirty(el)
		}
	}
	e.markActive(p, mono.Never)
	e.mailboxOpened(now, p, fx)
	e.queueIntroduction(p)
	e.sendAck(now, p, fx)
	if asked && p.canSend() {
		e.ping(now, p, fx)
		if lastResumeFailed {
			// Otherwise each PING would restart the silence, and a peer with which only
			// handshakes work would never expire.
			p.live.quietBeforePing = max(p.live.quietBeforePing, now.Sub(p.live.lastHeard))
		}
	}
}

// sessionInfo returns the session information for the next HELLO to p.
func (e *Engine) sessionInfo(p *peer) *sessionInfo {
	t := &sessionInfo{token: p.box.token, box: p.box.link}
	if p.recv.token != 0 {
		t.peerToken, t.received = p.recv.token, p.recv.count
	}
	return t
}

// unackedMsgs returns the whispers and shouts that b's peer may not have read. It returns only
// the last ones: those with a copy, and as many as the queue has room for beside HELLO.
func (e *Engine) unackedMsgs(b *mailbox) (msgs []*zre.Msg) {
	l, spots, size := &e.cfg.Limits, b.copies.refs, 0
	if b.copies.end != b.sent {
		return nil
	}
	for n := min(len(spots), b.unacked(), l.QueueMsgs-1); len(msgs) < n; {
		s := spots[len(spots)-1-len(msgs)]
		if !e.resendBuffer.has(s) {
			break
		}
		m := e.resendBuffer.get(s)
		if size += contentSize(m.Content) + headerAllowance; size > l.QueueBytes {
			break
		}
		msgs = append(msgs, m)
	}
	slices.Reverse(msgs)
	return msgs
}

// keepsCopies reports whether this node keeps copies of its messages to p, for unackedMsgs.
func (p *peer) keepsCopies() bool { return p.recv.token != 0 && p.canSend() && p.box.token != 0 }

// acceptResume handles a HELLO that asks to resume p's session. If everything that p sent has
// arrived, or will be resent, the session resumes, and the application sees only what has changed.
// Otherwise the session ends and both sides start a new one: p answers a HELLO that it does not
// know with its own.
func (e *Engine) acceptResume(now mono.Time, p *peer, l *inbound, m *zre.Msg, t *sessionInfo, said []zre.Endpoint, fx *Effects) {
	whole := t.sent-t.resent <= p.recv.count && p.recv.count <= t.sent
	mine := p.box != nil && p.box.token == t.peerToken
	if !p.visible() || p.recv.token != t.token || !whole || !mine {
		reason := ReasonReplaced
		if p.visible() && p.recv.token == t.token && !whole {
			e.note(p.id, "messages from the peer were lost", fmt.Sprintf("%d sent, %d of them resent, %d read", t.sent, t.resent, p.recv.count), fx)
			reason = ReasonSequence
		}
		l.resumeDeclined = true
		e.rejectResume(now, p, t, reason, fx)
		p.addrs.offered = said
		if p.box == nil {
			e.scheduleDial(now, p)
		}
		return
	}
	e.continueSession(now, p, l, m, t, said, fx)
}

// continueSession makes l the connection of p's session, after the HELLO m.
func (e *Engine) continueSession(now mono.Time, p *peer, l *inbound, m *zre.Msg, t *sessionInfo, said []zre.Endpoint, fx *Effects) {
	if p.recv.link != 0 && p.recv.link != l.link {
		e.closeInbound(p.recv.link, "session resumed on "+l.link.String(), fx)
	}
	e.inboundOpened(p, l)
	p.recv.lastSeq, p.recv.pings, p.recv.box, p.addrs.offered = 1, 0, t.box, said
	p.recv.resentLeft = p.recv.count - (t.sent - t.resent)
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
	box := p.box
	// A mailbox that p does not know yet can start the next session, unless it has carried messages
	// of this one: p would see no EXIT between those and the ones after our next ENTER.
	if p.canSend() && (p.box.token == t.peerToken || p.box.sent > 0) {
		e.dropMailbox(p.box, "session cannot be resumed", fx)
		p.box, p.newBox = p.newBox, nil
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

// checkReturnPath checks this node's mailbox after the peer has lost its own, as it may be broken
// too. It checks with a PING: see redialSuspect. The peer is dialed immediately if it receives
// nothing from us, or if its HELLO came from an address other than the one we dialed. If it has
// both addresses, it answers the PING, and the dial is dropped, see migrationObsolete.
func (e *Engine) checkReturnPath(now mono.Time, p *peer, l *inbound, unheard bool, fx *Effects) {
	if p.canSend() && !p.box.resumePending && p.live.mailboxSuspectAt == mono.Never {
		p.live.mailboxSuspectAt = now
		e.ping(now, p, fx) // even if a PING is outstanding, which the peer may have read earlier
	}
	if p.isIndirect() {
		e.probeSoon(now, p) // if the mailbox is dead, see tickFailover and reversed
		return
	}
	if p.box == nil || len(p.addrs.offered) == 0 || l.path == Relayed {
		return
	}
	to := p.addrs.offered
	if l.remote == p.box.remote.Addr() || slices.ContainsFunc(to, func(ep zre.Endpoint) bool { return addrOf(ep) == p.box.remote }) {
		if !unheard || !p.canSend() || p.box.resumePending || p.newBox != nil {
			return
		}
		to = []zre.Endpoint{endpointOf(p.box.remote)}
	}
	if p.reconnecting() {
		if broken := p.box; !overlap(to, broken.eps) && !p.isReversing() {
			e.dropMailbox(broken, "peer has moved to another endpoint", fx)
			e.reconnect(now, p, broken, to, fx)
		}
		return
	}
	if p.newBox != nil && overlap(to, p.newBox.eps) {
		return
	}
	e.dropMailbox(p.newBox, "peer has moved to another endpoint", fx)
	e.recordDial(now, p)
	p.newBox = e.dialLink(now, to, &outbound{peer: p}, fx)
}

// overlap reports whether a and b have an endpoint in common.
func overlap(a, b []zre.Endpoint) bool {
	return slices.ContainsFunc(a, func(ep zre.Endpoint) bool { return slices.Contains(b, ep) })
}

// redialSuspect reports whether to dial p again at the same address: p has lost its mailbox to
// us and did not answer over ours in time.
func (e *Engine) redialSuspect(now mono.Time, p *peer) (netip.AddrPort, bool) {
	if at := e.redialSuspectAt(p); now < at || p.box.pingQueued(now, e.answerGrace(p)) {
		return netip.AddrPort{}, false
	}
	return p.box.remote, true
}

// redialSuspectAt returns when redialSuspect will report true, or mono.Never if no mailbox is
// suspect.
func (e *Engine) redialSuspectAt(p *peer) mono.Time {
	if p.live.mailboxSuspectAt == mono.Never || !p.canSend() || p.newBox != nil {
		return mono.Never
	}
	return max(p.live.mailboxSuspectAt, p.box.pingSentAt()).Add(e.answerGrace(p))
}

// sendAck acknowledges the messages that this node has read from p: which of p's mailboxes carries
// the session, how many PINGs arrived on it, and how many whispers and shouts arrived in total. The
// answers to those PINGs may have been lost with one of our mailboxes. The message is a LEADER for
// a group without members, which other implementations ignore.
func (e *Engine) sendAck(now mono.Time, p *peer, fx *Effects) {
	if p.canSend() && p.recv.box != 0 {
		e.sendControl(now, p, p.ackMsg(), fx)
	}
}

func (p *peer) ackMsg() *zre.Msg {
	return &zre.Msg{Kind: zre.KindLeader, Group: sessionHeader, Node: fmt.Sprintf("%d,%d,%d", p.recv.box, p.recv.pings, p.recv.count)}
}

// handleAck handles an acknowledgment sent by the peer's sendAck.
func (e *Engine) handleAck(now mono.Time, p *peer, text string) {
	var box Link
	var asked int
	var read int64
	if n, err := fmt.Sscanf(text, "%d,%d,%d", &box, &asked, &read); n != 3 || err != nil || !p.canSend() || p.box.link != box {
		return
	}
	b := p.box
	b.resumePending = false
	b.ack(read)
	if strings.HasSuffix(text, movingSuffix) {
		b.confirmedAt = now
	}
	open := max(0, b.pingsSent-asked)
	if open >= p.live.openPings {
		return // these PINGs are still unanswered
	}
	if p.live.openPings, p.live.firstPingAt = open, mono.Never; open == 0 {
		p.live.mailboxSuspectAt = mono.Never
	}
}

// sessionInfo is the value of the header X-ZYRE-SESSION, by which two nodes of this library
// resume a session over a new connection. Other implementations never receive it.
//
// Each direction has a random token, generated for the HELLO that started it. A peer without the
// token cannot resume the session: it can only send a new HELLO, which starts another one.
type sessionInfo struct {
	token     uint64 // identifies the direction from sender to receiver
	box       Link   // the sender's mailbox that carries it
	peerToken uint64 // identifies the opposite direction; 0 before the receiver's HELLO
	received  int64  // whispers and shouts that the sender has read in the opposite direction

	// The fields below are set if the HELLO asks to resume: how many whispers and shouts the sender
	// had sent before, how many of the last ones follow again, and whether the sender is still waiting
	// for an answer, so that the receiver's mailbox may be broken too.
	resumes      bool
	sent, resent int64
	unanswered   int // 0 or 1
}

func (t *sessionInfo) header() zre.Header {
	s := fmt.Sprintf("%x,%d,%x,%d", t.token, t.box, t.peerToken, t.received)
	if t.resumes {
		s += fmt.Sprintf(",%d,%d,%d", t.sent, t.resent, t.unanswered)
	}
	return zre.Header{Name: sessionHeader, Value: s}
}

// longestSessionInfo has the longest text of all.
var longestSessionInfo = sessionInfo{1<<64 - 1, 1<<64 - 1, 1<<64 - 1, 1<<63 - 1, true, 1<<63 - 1, 1<<63 - 1, 1}

// parseSessionInfo returns the session information in a HELLO. It returns the zero value if there
// is no header, or if the header is not one that this library would send.
func parseSessionInfo(h *zre.Hello) (t sessionInfo) {
	text, _ := h.Headers.Get(sessionHeader)
	words := strings.Split(text, ",")
	if len(words) != 4 && len(words) != 7 {
		return sessionInfo{}
	}
	var n [7]uint64
	for i, w := range words {
		base := 10
		if i == 0 || i == 2 {
			base = 16
		}
		var err error
		if n[i], err = strconv.ParseUint(w, base, 64); err != nil || base == 10 && n[i] > 1<<62 {
			return sessionInfo{}
		}
	}
	t = sessionInfo{n[0], Link(n[1]), n[2], int64(n[3]), len(words) == 7, int64(n[4]), int64(n[5]), int(n[6])}
	if t.token == 0 || t.resent > t.sent || t.resumes && t.peerToken == 0 {
		return sessionInfo{}
	}
	return t
}

// shownHeaders returns the headers of a HELLO that the application sees, without those for
// this library alone. It does not change h.
func shownHeaders(h zre.Headers) zre.Headers {
	internal := func(h zre.Header) bool { return h.Name == sessionHeader || h.Name == limitsHeader }
	if !slices.ContainsFunc(h, internal) {
		return h
	}
	return slices.DeleteFunc(slices.Clone(h), internal)
}

// newTokenSource returns the source of a node's session tokens. They are as hard to guess as
// Config.Seed.
func newTokenSource(cfg *Config) *rand.ChaCha8 {
	var seed [32]byte
	binary.BigEndian.PutUint64(seed[:], cfg.Seed)
	copy(seed[8:], cfg.ID[:])
	return rand.NewChaCha8(seed)
}
