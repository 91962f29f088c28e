package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// shortContent is the maximum size of a message for AppendAll: a frame of that size has a
// short header.
const shortContent = 255

// AppendAll is a fast path for WhisperTo with many messages. It queues as many leading messages as
// it can, and returns their number n. It accepts only messages that are a single frame of up to 255
// bytes. The caller must send those n messages on link before anything else, numbered from first.
// It must pass the remaining messages to Append or Do.
func (e *Engine) AppendAll(now mono.Time, id zre.ID, messages [][][]byte) (link Link, first uint16, n int) {
	p := e.peers.get(id)
	if p == nil || p.session != sessionOpen || e.closing() || p.mailbox.credit.limited || p.profile.limits.bytes < shortContent {
		return 0, 0, 0
	}
	b := p.mailbox
	n, size := e.shortSeries(b, messages)
	if n == 0 {
		return 0, 0, 0
	}
	if p.keepsCopies() {
		e.resendBuffer.addAll(&b.ledger.copies, b.ledger.sent, messages[:n])
	}
	if b.queue.msgs == 0 {
		e.markActive(p, now.Add(e.cfg.SlowPeer))
	}
	first = b.lastSeq + 1
	b.lastSeq += uint16(n)
	b.ledger.sent += int64(n)
	b.queue.add(now, n, size)
	return b.link, first, n
}

// shortSeries returns how many of the first messages are short and have room in b, before the
// sequence number at which implementations differ. size is their size with headers.
func (e *Engine) shortSeries(b *mailbox, messages [][][]byte) (n, size int) {
	l := &e.cfg.Limits
	most := min(len(messages), l.QueueMsgs-b.queue.msgs, maxCommonSeq-int(b.lastSeq))
	for n < most {
		content := messages[n]
		if len(content) != 1 || len(content[0]) > shortContent || b.queue.bytes+size+len(content[0])+headerAllowance > l.QueueBytes {
			break
		}
		size += whisperHead + len(content[0])
		n++
	}
	return n, size
}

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
	size, err := e.checkContent(content)
	if err == nil {
		err = p.profile.limits.check(p.profile.name, len(content), size-headerAllowance)
	}
	if err != nil {
		return err
	}
	if p.session != sessionOpen || !p.mailbox.queue.hasRoom(size, &e.cfg.Limits) {
		if c.DelaysOthers {
			e.awaitRoom(now, []*peer{p}, content, size)
		}
		return ErrSlowPeer
	}
	if e.refuseWithoutCredit(now, p, content) {
		if c.DelaysOthers {
			e.blockShout(now, p)
		}
		return ErrSlowPeer
	}
	e.spendCredit(p.mailbox, content)
	e.scratchMsg = zre.Msg{Kind: zre.KindWhisper, Content: content}
	e.countAndCopy(p, content)
	e.send(now, p, &e.scratchMsg, fx)
	return nil
}

// countAndCopy counts a whisper to p, and keeps a copy if the session can be resumed.
func (e *Engine) countAndCopy(p *peer, content [][]byte) {
	p.mailbox.ledger.sent++
	if p.keepsCopies() {
		if at, ok := e.resendBuffer.add("", content); ok {
			p.mailbox.ledger.copies.add(p.mailbox.ledger.sent, at)
		}
	}
}

// Append is a fast path for WhisperTo. It works only if the peer's queue is not empty, because the
// engine then does not need the current time. size is the total length of content. The caller must
// send the message on link, with the sequence number seq, before anything else. If ok is false,
// Append has had no effect, and the caller must use Do instead.
func (e *Engine) Append(id zre.ID, content [][]byte, size int) (link Link, seq uint16, ok bool) {
	p := e.peers.get(id)
	if p == nil || p.session != sessionOpen || e.closing() || p.mailbox.credit.limited {
		return 0, 0, false
	}
	b := p.mailbox
	l := &e.cfg.Limits
	isAllowed := len(content) > 0 && p.profile.limits.allows(len(content), size)
	if b.queue.msgs == 0 || !isAllowed || !b.queue.hasRoom(size+headerAllowance, l) || p.needsFiller(b) {
		return 0, 0, false
	}
	e.countAndCopy(p, content)
	b.queue.msgs++
	b.queue.bytes += whisperHead + size
	return b.link, p.nextSeq(b), true
}

// whisperHead is the size of the header frame of a WHISPER.
var whisperHead = zre.HeadSize(&zre.Msg{Kind: zre.KindWhisper})

// shout sends a message to all members of a group or, if one of them has no room, to none. A
// partial shout goes to those that have room.
func (e *Engine) shout(now mono.Time, c *ShoutTo, fx *Effects) error {
	if err := checkGroup(c.Group); err != nil {
		return err
	}
	content := orEmptyFrame(c.Content)
	size, err := e.checkContent(content)
	if err != nil {
		return err
	}
	members := e.members[c.Group]
	bytes := size - headerAllowance
	size += len(c.Group)
	if c.Partial {
		members = e.membersWithRoom(now, members, content, size, fx)
	} else {
		if err := checkMembers(members, len(content), bytes); err != nil {
			return err
		}
		if e.awaitRoom(now, members, content, size) {
			return ErrSlowPeer
		}
		e.noteExceededLimits(members, len(content), bytes, fx)
	}
	e.scratchMsg = zre.Msg{Kind: zre.KindShout, Group: c.Group, Content: content}
	e.sendShout(now, members, &e.scratchMsg, fx)
	return nil
}

// sendShout sends m to members that have room for it.
func (e *Engine) sendShout(now mono.Time, members []*peer, m *zre.Msg, fx *Effects) {
	at := copyRef(0)
	kept := slices.ContainsFunc(members, (*peer).keepsCopies)
	if kept {
		at, kept = e.resendBuffer.add(m.Group, m.Content)
	}
	for _, p := range members {
		p.mailbox.ledger.sent++
		e.spendCredit(p.mailbox, m.Content)
		if kept && p.keepsCopies() {
			p.mailbox.ledger.copies.add(p.mailbox.ledger.sent, at)
		}
		e.send(now, p, m, fx)
	}
}

// awaitRoom reports whether a member has no room for size bytes, or no credit. That member is closed after
// SlowPeer without progress, or earlier if it has overflowed before (see slowPeers), so that it no
// longer blocks the others.
func (e *Engine) awaitRoom(now mono.Time, members []*peer, content [][]byte, size int) (full bool) {
	for _, p := range members {
		if p.session != sessionOpen {
			full = true // the session is resuming or changing paths, and both have their own timeout
		} else if b := p.mailbox; !b.queue.hasRoom(size, &e.cfg.Limits) {
			full = true
			if b.queue.blocked.since == mono.Never {
				b.queue.blocked.since = now
				b.queue.blocked.bytes = size
				b.queue.blocked.timeout = e.slowPeers.timeout(now, p.id, &e.cfg)
				e.markActive(p, b.overflowAt(&e.cfg))
			}
		} else if e.refuseWithoutCredit(now, p, content) {
			full = true
			e.blockShout(now, p)
		}
	}
	return full
}

// membersWithRoom returns the members that accept a message and have room for size bytes, its header
// included. The others miss the message.
func (e *Engine) membersWithRoom(now mono.Time, members []*peer, content [][]byte, size int, fx *Effects) []*peer {
	bytes := contentSize(content)
	misses := func(p *peer) bool {
		return !p.canSend() || !p.mailbox.queue.hasRoom(size, &e.cfg.Limits) || p.profile.limits.check("", len(content), bytes) != nil ||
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
func (e *Engine) checkContent(content [][]byte) (size int, err error) {
	size = contentSize(content)
	return size + headerAllowance, e.messageLimits().check("this node", len(content), size)
}

// send queues m for p with the next sequence number. The caller has checked that there is
// room.
func (e *Engine) send(now mono.Time, p *peer, m *zre.Msg, fx *Effects) {
	if p.mailbox.queue.msgs == 0 {
		e.markActive(p, now.Add(e.cfg.SlowPeer))
	}
	if p.needsFiller(p.mailbox) {
		e.queue(now, p.mailbox, &wrapFiller, p.nextSeq(p.mailbox), fx)
	}
	e.queue(now, p.mailbox, m, p.nextSeq(p.mailbox), fx)
}

// sendControl queues a message of the engine. It may exceed the limits of the queue, and a
// peer that does not even accept those is closed.
func (e *Engine) sendControl(now mono.Time, p *peer, m *zre.Msg, fx *Effects) {
	if p.mailbox.queue.isOverLimit(&e.cfg.Limits) {
		e.note(p.id, "peer is not reading, and its queue of control messages is full", "", fx)
		e.removePeer(now, p, ReasonOverflow, fx)
		return
	}
	e.send(now, p, m, fx)
}

// queue adds m to the queue of b and requests that it is sent.
func (e *Engine) queue(now mono.Time, b *mailbox, m *zre.Msg, seq uint16, fx *Effects) {
	b.queue.add(now, 1, zre.HeadSize(m)+contentSize(m.Content))
	fx.Sends = append(fx.Sends, Send{Link: b.link, Seq: seq, Msg: m})
}

// wrote removes the messages that the network has accepted from a queue.
func (e *Engine) wrote(now mono.Time, in *Wrote, fx *Effects) {
	if d := e.links.outbound[in.Link]; d != nil {
		d.mailbox.queue.wrote(in.Msgs, in.Bytes, now, &e.cfg.Limits)
		d.mailbox.ledger.unackedBytes += int64(in.Bytes)
		if d.peer != nil && d.peer.heldShouts != nil {
			e.releaseHeld(now, d.peer, fx)
		}
	} else if l := e.links.inbound[in.Link]; l != nil {
		l.queuedReports = max(0, l.queuedReports-in.Msgs)
	}
}
