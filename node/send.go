package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/node/backlog"
	"github.com/zyremesh/go-zyre/zre"
)

// These messages have no body. Only their sequence numbers differ, which are in Send.
var (
	pingMsg    = zre.Msg{Kind: zre.KindPing}
	pingOKMsg  = zre.Msg{Kind: zre.KindPingOK}
	goodbyeMsg = zre.Msg{Kind: zre.KindGoodbye}
)

// whisper sends a message to one peer.
func (e *Engine) whisper(now mono.Time, c *WhisperTo, fx *Effects) error {
	p := e.peers.get(c.Peer)
	if p == nil || !p.visible() {
		return ErrUnknownPeer
	}
	content := orEmptyFrame(c.Content)
	size, err := e.cfg.checkContent(content)
	if err == nil {
		err = p.profile.limits.check(p.profile.name, len(content), size-headerAllowance)
	}
	if err != nil {
		return err
	}
	if !e.admitAnswer(p, c, size) && e.mustWait(now, p, content, size) {
		if c.DelaysOthers {
			e.limitDelay(now, p, size)
		} else if c.Batch > 0 {
			p.mailbox.delaysNobody(now) // only publications can have delayed others before
		}
		fx.blockedBy(p)
		return ErrSlowPeer
	}
	e.scratchMsg = zre.Msg{Kind: zre.KindWhisper, Content: content}
	p.mailbox.ledger.noteBatch(c.Batch)
	e.sendContent(now, []*peer{p}, &e.scratchMsg, c.IsUpkeep, fx)
	if c.Batch > 0 {
		p.mailbox.ledger.lastOwn = p.mailbox.ledger.sent
	}
	return nil
}

// shout sends a message to all members of a group or, if one of them has no room, to none. A
// partial shout goes to those that have room.
func (e *Engine) shout(now mono.Time, c *ShoutTo, fx *Effects) error {
	if err := checkGroup(c.Group); err != nil {
		return err
	}
	content := orEmptyFrame(c.Content)
	size, err := e.cfg.checkContent(content)
	if err != nil {
		return err
	}
	members := e.members.selected(c.Group, c.Only)
	bytes := size - headerAllowance
	size += len(c.Group)
	if c.Partial {
		members = e.membersWithRoom(now, members, content, size, fx)
	} else {
		if err := checkMembers(members, len(content), bytes); err != nil {
			return err
		}
		if e.awaitMembers(now, members, content, size, fx) {
			return ErrSlowPeer
		}
		noteExceededLimits(members, len(content), bytes, fx)
	}
	e.scratchMsg = zre.Msg{Kind: zre.KindShout, Group: c.Group, Content: content}
	e.sendContent(now, members, &e.scratchMsg, false, fx)
	return nil
}

// sendContent sends the whisper or shout m to peers that have room for it.
func (e *Engine) sendContent(now mono.Time, to []*peer, m *zre.Msg, isUpkeep bool, fx *Effects) {
	var body *backlog.Body // one copy serves all
	if slices.ContainsFunc(to, (*peer).keepsMessages) {
		body = backlog.NewBody(m.Content, framing.Size(m.Content))
	}
	for _, p := range to {
		p.countSent(now, 1, &e.ticks)
		p.mailbox.ledger.noteOwn(m.Content, isUpkeep)
		p.mailbox.ledger.hasShouts = p.mailbox.ledger.hasShouts || m.Kind == zre.KindShout
		e.spendCredit(p.mailbox, m.Content)
		if p.keepsMessages() {
			p.keepAndSend(now, m, body, e.cfg, &e.ticks, fx)
		} else {
			p.send(now, m, e.cfg, &e.ticks, fx)
		}
		if p.msgsBeforePing(1) == 0 && !p.mailbox.queue.isOverLimit(&e.cfg.Limits) {
			e.ping(now, p, fx) // over the limit, that would remove p
		}
	}
}

// countSent adds n messages to p's ledger.
func (p *peer) countSent(now mono.Time, n int, ticks *tickSchedule) {
	b := p.mailbox
	wasIdle := b.unacked() == 0
	b.ledger.sent += int64(n)
	if wasIdle && p.isLossless() {
		b.ledger.progressAt = now
		b.ackAwaitedSince = now
		ticks.markActive(p, p.ackDeadline())
	}
}

// keepAndSend keeps m in p's ledger, and queues it unless the session is resuming. body is the result of
// backlog.NewBody for m.
func (p *peer) keepAndSend(now mono.Time, m *zre.Msg, body *backlog.Body, cfg *Config, ticks *tickSchedule, fx *Effects) {
	b := p.mailbox
	wire := fx.newWire()
	if !b.open {
		b.ledger.log().Add(m, 0, body, wire)
		return
	}
	p.send(now, m, cfg, ticks, fx)
	sent := &fx.Sends[len(fx.Sends)-1]
	b.ledger.log().Add(m, sent.Seq, body, wire)
	sent.Wire = wire
}

// awaitMembers reports whether a shout has to wait for any of the members.
func (e *Engine) awaitMembers(now mono.Time, members []*peer, content [][]byte, size int, fx *Effects) (full bool) {
	for _, p := range members {
		if !e.mustWait(now, p, content, size) {
			continue
		}
		full = true
		fx.blockedBy(p)
		if slices.ContainsFunc(members, func(other *peer) bool { return other != p && other.seemsReachable(now) }) {
			e.limitDelay(now, p, size)
		} else {
			p.mailbox.delaysNobody(now)
		}
	}
	return full
}

// mustWait reports whether p has no room for size bytes, or no credit, and records that a sender is blocked.
func (e *Engine) mustWait(now mono.Time, p *peer, content [][]byte, size int) bool {
	switch {
	case !p.acceptsMessages():
		return true
	case !p.mailbox.queue.hasRoom(size, &e.cfg.Limits):
		p.mailbox.queue.hasRefused = true
		return true
	}
	return e.refuseWithoutCredit(now, p, content)
}

// membersWithRoom returns the members that accept a message and have room for size bytes, its header
// included. The others miss the message.
func (e *Engine) membersWithRoom(now mono.Time, members []*peer, content [][]byte, size int, fx *Effects) []*peer {
	bytes := framing.Size(content)
	misses := func(p *peer) bool {
		isReachable := p.canSend() || p.acceptsMessages()
		return !isReachable || !p.mailbox.queue.hasRoom(size, &e.cfg.Limits) || p.profile.limits.check("", len(content), bytes) != nil ||
			e.refuseWithoutCredit(now, p, content)
	}
	if !slices.ContainsFunc(members, misses) {
		return members
	}
	var free []*peer
	for _, p := range members {
		if misses(p) {
			fx.Missed = append(fx.Missed, p.id)
		} else {
			free = append(free, p)
		}
	}
	return free
}

var emptyFrame = [][]byte{{}}

// orEmptyFrame returns content, or one empty frame if there is none. If a WHISPER or SHOUT has no
// frame, C mistakes the next event for its content.
func orEmptyFrame(content [][]byte) [][]byte {
	if len(content) == 0 {
		return emptyFrame
	}
	return content
}

// headerAllowance is the number of bytes that the header frame adds to the size of a message.
const headerAllowance = 8

// checkContent returns the size of a message with headerAllowance, or ErrTooLarge if the
// message exceeds a limit of this node.
func (c *Config) checkContent(content [][]byte) (size int, err error) {
	size = framing.Size(content)
	return size + headerAllowance, c.messageLimits().check("this node", len(content), size)
}

// send queues m for p with the next sequence number. The caller has checked that there is
// room.
func (p *peer) send(now mono.Time, m *zre.Msg, cfg *Config, ticks *tickSchedule, fx *Effects) {
	if p.mailbox.queue.msgs == 0 {
		ticks.markActive(p, now.Add(cfg.SlowPeer))
	}
	if p.needsFiller(p.mailbox) {
		p.mailbox.send(now, &wrapFiller, p.nextSeq(p.mailbox), fx)
	}
	p.mailbox.send(now, m, p.nextSeq(p.mailbox), fx)
}

// sendControl queues a message of the engine. It may exceed the limits of the queue, and a
// peer that does not even accept those is closed.
func (e *Engine) sendControl(now mono.Time, p *peer, m *zre.Msg, fx *Effects) {
	if p.mailbox.queue.isOverLimit(&e.cfg.Limits) {
		fx.note(p.id, "peer is not reading, and its queue of control messages is full", "")
		e.removePeer(now, p, ReasonOverflow, fx)
		return
	}
	p.send(now, m, e.cfg, &e.ticks, fx)
}

// send adds m to the queue of b and requests that it is sent.
func (b *mailbox) send(now mono.Time, m *zre.Msg, seq uint16, fx *Effects) {
	b.queue.add(now, 1, zre.HeadSize(m)+framing.Size(m.Content))
	if m.Kind != zre.KindWhisper && m.Kind != zre.KindShout {
		b.queue.markControl()
	}
	fx.Sends = append(fx.Sends, Send{Link: b.link, Seq: seq, Msg: m})
}

// wrote removes the messages that the network has accepted from a queue.
func (e *Engine) wrote(now mono.Time, in *Wrote, fx *Effects) {
	if d := e.links.outbound[in.Link]; d != nil {
		d.mailbox.queue.wrote(in.Msgs, in.Bytes, now, &e.cfg.Limits)
		d.mailbox.ledger.unackedBytes += int64(in.Bytes)
		if d.peer != nil && d.peer.mailbox == d.mailbox {
			d.peer.releaseKept()
		}
		if d.peer != nil && d.peer.heldShouts != nil {
			e.releaseHeld(now, d.peer, fx)
		}
	} else if l := e.links.inbound[in.Link]; l != nil {
		l.queuedReports = max(0, l.queuedReports-in.Msgs)
	}
}
