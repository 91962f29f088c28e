package service

import (
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxBatchedSize is the largest message that shares a write with others: see
	// zyre.Node.WhisperBatch.
	maxBatchedSize = 255
	// maxBatched limits how many of them are queued for a peer that is not reading.
	maxBatched = 1024
	// maxReplies is the queue limit including replies, whose senders cannot block. Each call of a
	// peer has at most one.
	maxReplies = 1 << 17
)

// outbox batches the short messages that goroutines send to one peer concurrently, because a
// separate write for each would cost more than the rest of the call. The Mesh's mu guards it.
type outbox struct {
	peer      zyre.ID
	batched   []engine.Message
	waiters   []chan struct{}  // closed when the messages queued so far have been passed to the node
	hasAnswer bool             // the last message of a response was queued since the outbox was idle
	busy      bool             // it is held, or a goroutine is sending and owns the last three fields
	heldUntil uint64           // the value of batching.resumed at which it is flushed; 0 unless it is held
	spare     []engine.Message // memory for the next batch
	frames    [][]byte         // the messages that are being sent
	batch     [][][]byte       // the same frames, one per message
}

func (o *outbox) isHeld() bool { return o.heldUntil != 0 }

// put adds a message to o. If lead is true, the caller has to flush the outbox. If ok is false,
// the outbox has limit messages already. The caller must hold mu.
func (m *Mesh) put(o *outbox, msg engine.Message, limit int) (lead, ok bool) {
	if len(o.batched) >= limit {
		return false, false
	}
	o.batched = append(o.batched, msg)
	o.hasAnswer = o.hasAnswer || endsCall(msg.Data)
	isBeingFlushed := o.busy && !o.isHeld()
	o.busy = true
	return !isBeingFlushed && !m.batching.hold(o), true
}

// endsCall reports whether a message, which this node has encoded, is the last one of a response.
func endsCall(data []byte) bool {
	const verbAt = len(engine.Magic + " ")
	switch string(data[verbAt : verbAt+len("DONE")]) {
	case "DONE", "FAIL", "BUSY":
		return true
	}
	return false
}

// send whispers a message, or delivers it locally if it is for this node. A short message may still
// be queued when send returns; the engine is notified if its peer has left by then. The caller must
// hold mu, which send may release temporarily.
func (m *Mesh) send(ctx context.Context, msg engine.Message) error {
	if msg.Peer == m.node.ID() {
		m.engine.Receive(m.clock.Now(), msg.Peer, msg.Data)
		m.perform()
		return nil
	}
	if len(msg.Data) <= maxBatchedSize {
		o := m.outboxOf(msg.Peer)
		if lead, ok := m.put(o, msg, maxBatched); ok {
			if lead {
				m.flush(ctx, o)
			}
			return nil
		}
	}
	m.mu.Unlock()
	defer m.mu.Lock()
	return m.node.Whisper(naming.WithUpkeep(ctx, msg.IsUpkeep), msg.Peer, msg.Data)
}

// reply sends a message that nobody waits for. If its peer does not read, it is dropped. The
// caller must hold mu.
func (m *Mesh) reply(msg engine.Message) {
	if msg.Peer == m.node.ID() {
		go m.do(func(e *engine.Engine, now mono.Time) { e.Receive(now, msg.Peer, msg.Data) })
		return
	}
	o := m.outboxOf(msg.Peer)
	lead, ok := m.put(o, msg, maxReplies)
	if lead {
		go m.flushInBackground(o)
	}
	if ok {
		return
	}
	if dropped, allowed := m.logLimit.Allow("", time.Now()); allowed {
		go m.log.Load().Warn("dropping call refusals because the peer is not reading them", "peer", msg.Peer, "dropped", dropped+1)
	}
}

// flush sends the queued messages. Messages that are queued in the meantime are left to another goroutine.
// The caller must hold mu, which flush releases temporarily.
func (m *Mesh) flush(ctx context.Context, o *outbox) {
	batched := o.batched
	waiters := o.waiters
	o.batched = o.spare
	o.waiters = nil
	m.mu.Unlock()
	o.frames = slices.Grow(o.frames, len(batched))
	o.batch = o.batch[:0]
	isUpkeep := true
	for _, msg := range batched {
		isUpkeep = isUpkeep && msg.IsUpkeep
		o.frames = append(o.frames, msg.Data)
		o.batch = append(o.batch, o.frames[len(o.frames)-1:])
	}
	n, err := m.node.WhisperBatch(naming.WithUpkeep(ctx, isUpkeep), o.peer, o.batch...)
	gaveUp := err != nil && ctx.Err() != nil && m.sending.Err() == nil
	m.mu.Lock()
	m.engine.RecycleMessages(batched[:n])
	if err != nil && !gaveUp {
		for _, msg := range batched[n:] {
			m.engine.Unsent(msg)
		}
		m.perform()
	}
	if gaveUp { // the other senders' messages must still be sent
		o.batched = slices.Insert(o.batched, 0, batched[n:]...)
		o.waiters = append(o.waiters, waiters...)
	} else {
		for _, sent := range waiters {
			close(sent)
		}
	}
	clear(o.frames)
	clear(batched)
	o.frames = o.frames[:0]
	o.spare = batched[:0]
	if len(batched) > maxBatched { // Free the memory of a burst.
		o.frames = nil
		o.batch = nil
		o.spare = nil
	}
	o.busy = len(o.batched)+len(o.waiters) > 0
	o.hasAnswer = o.hasAnswer && o.busy
	if o.busy && !m.batching.hold(o) {
		go m.flushInBackground(o)
	}
}

// flushInBackground is the goroutine that flushes an outbox if no sender can.
func (m *Mesh) flushInBackground(o *outbox) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.flush(m.sending, o)
}

// flushed waits until the messages that are now in the selected outboxes have been passed to the node.
// It reports false if ctx is done first. selects is called with mu held.
func (m *Mesh) flushed(ctx context.Context, selects func(*outbox) bool) bool {
	var waiters []chan struct{}
	m.mu.Lock()
	for _, o := range m.outboxes {
		if o.busy && selects(o) {
			sent := make(chan struct{})
			o.waiters = append(o.waiters, sent)
			waiters = append(waiters, sent)
		}
	}
	m.mu.Unlock()
	for _, sent := range waiters {
		select {
		case <-sent:
		case <-ctx.Done():
		}
	}
	return len(waiters) == 0 || ctx.Err() == nil // A flush that ctx has ended also wakes its waiters.
}

// outboxOf returns the outbox for a peer. The caller must hold mu.
func (m *Mesh) outboxOf(id zyre.ID) *outbox {
	o := m.outboxes[id]
	if o == nil {
		o = &outbox{peer: id}
		m.outboxes[id] = o
	}
	return o
}
