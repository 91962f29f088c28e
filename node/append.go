package node

import (
	"github.com/zyremesh/go-zyre/zre"
)

// shortContent is the maximum size of a message for AppendAll: a frame of that size has a
// short header.
const shortContent = 255

// whisperHead is the size of the header frame of a WHISPER.
var whisperHead = zre.HeadSize(&zre.Msg{Kind: zre.KindWhisper})

// Append is a fast path for WhisperTo. It works only if earlier messages are still queued, because the
// engine then does not need the current time. size is the total length of content. The caller must
// send the message on link, with the sequence number seq, before anything else. If ok is false,
// Append has had no effect, and the caller must use Do instead.
func (e *Engine) Append(id zre.ID, content [][]byte, size int, isUpkeep bool) (link Link, seq uint16, ok bool) {
	p := e.peers.get(id)
	if !e.mayAppend(p) {
		return 0, 0, false
	}
	b := p.mailbox
	isAllowed := len(content) > 0 && p.profile.limits.allows(len(content), size)
	startsAckTimer := b.unacked() == 0 && p.isLossless()
	startsTimers := b.queue.msgs == 0 || startsAckTimer
	needsControl := p.needsFiller(b) || p.msgsBeforePing(2) < 2
	if startsTimers || needsControl || !isAllowed || !b.queue.hasRoom(size+headerAllowance, &e.cfg.Limits) {
		return 0, 0, false
	}
	seq = p.nextSeq(b)
	b.ledger.sent++
	b.ledger.noteOwn(content, isUpkeep)
	b.queue.msgs++
	b.queue.bytes += whisperHead + size
	e.appended.Msgs = 0
	if p.keepsMessages() {
		b.ledger.log().AddWhisper(content, size, seq, &e.appended)
	}
	return b.link, seq, true
}

// AppendAll is a fast path for WhisperTo with many messages. It queues some leading messages, and
// returns their number n. It accepts only messages that are a single frame of up to 255
// bytes. The caller must send those n messages on link before anything else, numbered from first.
// It must pass the remaining messages to AppendAll, Append or Do.
func (e *Engine) AppendAll(now Time, id zre.ID, messages [][][]byte, isUpkeep bool) (link Link, first uint16, n int) {
	p := e.peers.get(id)
	if !e.mayAppend(p) || p.profile.limits.bytes < shortContent {
		return 0, 0, 0
	}
	b := p.mailbox
	most := max(0, p.msgsBeforePing(len(messages)+1)-1) // Do sends the message that a PING follows
	n, size := b.shortSeries(messages[:most], &e.cfg.Limits)
	if n == 0 {
		return 0, 0, 0
	}
	first = b.lastSeq + 1
	e.appended.Msgs = 0
	if p.keepsMessages() {
		b.ledger.log().AddSeries(messages[:n], first, &e.appended)
		n = e.appended.Msgs
		size = e.appended.Bytes
	}
	if b.queue.msgs == 0 {
		e.ticks.markActive(p, now.Add(e.cfg.SlowPeer))
	}
	b.lastSeq += uint16(n)
	p.countSent(now, n, &e.ticks)
	b.ledger.noteOwnSeries(messages[:n], isUpkeep)
	b.queue.add(now, n, size)
	return b.link, first, n
}

// Appended returns the encoded messages of the last call, which must be a successful Append or AppendAll.
// The result is like Send.Wire, and may be nil.
func (e *Engine) Appended() *Wire {
	if e.appended.Msgs == 0 {
		return nil
	}
	return &e.appended
}

// mayAppend reports whether messages to p, which may be nil, need no check but those of size and room.
func (e *Engine) mayAppend(p *peer) bool {
	return p != nil && p.session == sessionOpen && !e.closing() && !p.mailbox.credit.limited && !p.isLedgerFull(e.cfg)
}

// shortSeries returns how many of the first messages are short and have room in b, before the
// sequence number at which implementations differ. size is their size with headers.
func (b *mailbox) shortSeries(messages [][][]byte, limits *Limits) (n, size int) {
	most := min(len(messages), limits.QueueMsgs-b.queue.msgs, maxCommonSeq-int(b.lastSeq))
	for n < most {
		content := messages[n]
		if len(content) != 1 || len(content[0]) > shortContent || b.queue.bytes+size+len(content[0])+headerAllowance > limits.QueueBytes {
			break
		}
		size += whisperHead + len(content[0])
		n++
	}
	return n, size
}
