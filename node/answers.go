package node

// Applications that shout to each other fill every queue between them, however large. If they also answer the shouts
// from their event loops, each loop ends up waiting for room that only the next one can make. So while an application
// is behind with its events, its answers get room that shouts cannot take. That room only has to hold the answers to
// the shouts that are already in flight, because this node's own shouts wait as long as it is in use. The driver
// decides what is an answer: a few whispers for each shout that the application has just received. Any other
// whisper waits as usual, because a forwarder would fill the room for good, and delay the peer's calls.

// With answers, a queue may reach this many times Limits.QueueMsgs and Limits.QueueBytes.
const (
	answerMsgsFactor  = 16
	answerBytesFactor = 3
)

// admitAnswer reports whether c, which has size bytes, may be sent without room or credit, and accounts for it.
// A peer that gets no shouts from this node has no part in such a cycle.
func (e *Engine) admitAnswer(p *peer, c *WhisperTo, size int) bool {
	b := p.mailbox
	if !c.IsAnswer || !b.ledger.hasShouts || !p.acceptsMessages() {
		return false
	}
	limits := &e.cfg.Limits
	kept := b.ledger.kept.Size()
	if b.open {
		kept -= maxInFlightBytes
	}
	bytes := max(b.queue.bytes, kept) + size
	if b.queue.msgs/answerMsgsFactor >= limits.QueueMsgs || bytes/answerBytesFactor >= limits.QueueBytes {
		return false
	}
	if !b.queue.hasRoom(size, limits) {
		b.queue.exemptMsgs++
		b.queue.exemptBytes += size
	}
	return true
}
