package service

import "slices"

// An outbox is flushed without waiting for the rest once it has minFullBatch messages, and one for each
// fullBatchDivisor goroutines that are still ready. The peer then works while this node does. With a
// single batch of all calls in flight, the two would take turns.
const (
	minFullBatch     = 12
	fullBatchDivisor = 4
)

// batching holds back an outbox until the callers and workers that are ready to run have had their turn,
// because they usually add messages to it. Nothing is held if no goroutine is ready, and no outbox waits
// for a goroutine that has become ready after its first message. The Mesh's mu guards the fields.
type batching struct {
	readied uint64    // number of times that a call was woken, or an execution was queued for the workers
	resumed uint64    // number of those that have had their turn
	held    []*outbox // in the order of their heldUntil
}

// hold reports whether an outbox should wait for more messages. If so, a later call of hold or of
// Mesh.noteResumed releases it. Otherwise the caller must flush it.
func (b *batching) hold(o *outbox) bool {
	expected := int(b.readied - b.resumed)
	isFull := len(o.batched) >= max(minFullBatch, expected/fullBatchDivisor)
	switch {
	case o.isHeld() && isFull:
		i := slices.Index(b.held, o)
		b.held = slices.Delete(b.held, i, i+1)
		o.heldUntil = 0
	case !o.isHeld() && !isFull && expected > 0:
		b.held = append(b.held, o)
		o.heldUntil = b.readied
	}
	return o.isHeld()
}

// noteResumed records that a goroutine that was ready runs now, and flushes the outboxes that have waited
// for it. The caller must hold mu.
func (m *Mesh) noteResumed() {
	b := &m.batching
	b.resumed++
	due := 0
	for due < len(b.held) && b.held[due].heldUntil <= b.resumed {
		b.held[due].heldUntil = 0
		go m.flushInBackground(b.held[due])
		due++
	}
	b.held = slices.Delete(b.held, 0, due)
}
