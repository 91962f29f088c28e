package zyre

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/zyre/topic"
	"github.com/zyremesh/go-zyre/node"
)

// topicDrainGrace is how long Close waits for published messages after its context is canceled.
const topicDrainGrace = flushTimeout / 2

// burstInterval is the time within which a second message starts a burst, unless one was received in between.
const burstInterval = time.Millisecond

// isIsolated reports whether Publish should send the message that it has just queued on its own goroutine.
// That saves waking the flusher, but would cost a burst one write for each message. The caller must hold mu.
func (t *topicDriver) isIsolated() bool {
	isReply := t.hasReceived
	t.hasReceived = false
	if t.isFlushing || !t.engine.HasOutgoing() {
		return false
	}
	now := t.n.clock.now()
	isFirst := now.Sub(t.lastIdleSend) >= burstInterval
	t.lastIdleSend = now
	return isReply || isFirst
}

// kickFlusher makes sure that the engine's outgoing messages will be sent. Leaving that to another
// goroutine lets the messages of a burst share a whisper. The caller must hold mu.
func (t *topicDriver) kickFlusher() {
	if t.engine.HasOutgoing() {
		t.wakeFlusher()
	}
}

// wakeFlusher makes the flusher run once more, and starts it if necessary. The caller must hold mu.
func (t *topicDriver) wakeFlusher() {
	switch {
	case t.isFlushing:
		clock.Wake(t.kick)
	case !t.isStopped:
		t.isFlushing = true
		t.n.life.work.Go(t.runFlusher)
	}
}

// hasWork reports whether the flusher is needed. The caller must hold mu.
func (t *topicDriver) hasWork() bool {
	if t.isStopped {
		return false
	}
	hasDeadline := t.engine.Next() != mono.Never
	return t.engine.HasOutgoing() || t.engine.AwaitsWindow() || hasDeadline
}

// runFlusher sends outgoing messages until there are none, and no answer is awaited.
func (t *topicDriver) runFlusher() {
	for {
		result := t.flush()
		t.mu.Lock()
		hasWork := t.hasWork()
		next := t.engine.Next()
		t.isFlushing = hasWork
		t.mu.Unlock()
		if !hasWork {
			return
		}
		if !result.sentAny && !result.hasRoomForValues {
			t.awaitWork(result.room, next)
		}
	}
}

// awaitWork waits until there are new messages, a peer may have room, or next has come.
func (t *topicDriver) awaitWork(room <-chan struct{}, next mono.Time) {
	// Not every change that unblocks a peer signals room, so poll as Whisper does.
	timer := time.NewTimer(min(stuckTimeout, next.Sub(t.n.clock.now())))
	defer timer.Stop()
	select {
	case <-t.kick:
	case <-room:
	case <-timer.C:
	case <-t.n.life.stopped:
	}
}

// flushNow sends a change of the filters, or an isolated message, before it returns, unless a peer's
// queue is full. In that case, filterOrder makes later messages to that peer wait.
func (t *topicDriver) flushNow() {
	for t.flush().sentFilters {
		// A long list of changes takes several whispers.
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.hasWork() {
		t.wakeFlusher()
	}
}

type flushResult struct {
	sentAny          bool
	sentFilters      bool
	isBlocked        bool
	hasRoomForValues bool
	room             <-chan struct{} // closed when a peer that had no room may have some; nil if all had
}

// flush offers the node the next messages of each peer, without waiting.
//
// It holds Node.mu throughout. That keeps concurrent calls in order, and keeps a message of one
// session from being sent in the next.
func (t *topicDriver) flush() (result flushResult) {
	n := t.n
	n.mu.Lock()
	defer n.unlock()
	now := n.clock.now()
	t.checkRequests(now)
	t.mu.Lock()
	if t.engine.Tick(now) {
		t.progress.Broadcast()
	}
	t.engine.ChargeOverrun(now, n.clock.now)
	t.whispers = t.engine.Outgoing(t.whispers[:0])
	t.findDelays()
	t.mu.Unlock()

	// The node may report an exit while it sends, so mu must not be held.
	t.whisperAll()

	t.mu.Lock()
	result = t.recordResults(now)
	if n.mu.phase.active() {
		result.hasRoomForValues = t.engine.Pace(func(peer ID, sent int) int {
			return n.mu.engine.Pace(now, peer, sent, &n.mu.fx)
		})
	}
	if t.engine.Dismiss(now) {
		t.logNotes()
		t.progress.Broadcast()
	}
	t.awaitsWindow = t.engine.AwaitsWindow()
	t.mu.Unlock()
	if len(n.mu.fx.Sends) > 0 { // a PING of Pace
		n.perform()
		n.mu.alarm.Set(now, n.mu.engine.Next())
	}
	n.reviewFlushes()
	if t.awaitsWindow || result.isBlocked {
		result.room = n.roomSignal(ErrSlowPeer)
	}
	return result
}

// findDelays decides for each of t.whispers whether its receiver is to be disconnected after Config.SlowPeer,
// even during an outage. Close gives up after that time too. The caller must hold Node.mu and mu.
func (t *topicDriver) findDelays() {
	for i := range t.whispers {
		w := &t.whispers[i]
		w.DelaysOthers = t.isClosed || slices.Contains(t.order.delaysShout, w.To) ||
			t.engine.DelaysOthers(w, t.refused, t.isReady)
	}
}

// isReady reports whether a peer is connected, and neither EVASIVE nor SILENT. The caller must hold Node.mu.
func (t *topicDriver) isReady(peer ID) bool {
	info, isConnected := t.n.mu.engine.Peer(peer)
	return isConnected && info.State == node.StateReady
}

// recordResults passes t.results to the engine. The caller must hold Node.mu and mu.
func (t *topicDriver) recordResults(now mono.Time) (result flushResult) {
	for i, err := range t.results {
		w := &t.whispers[i]
		if errors.Is(err, ErrSlowPeer) {
			t.engine.Blocked(w)
			result.isBlocked = true
			continue
		}
		if errors.Is(err, ErrTooLarge) { // after the other errors, the peer or this node is gone
			t.engine.Refused(now, w, err.Error())
		} else {
			t.engine.Sent(now, w)
		}
		result.sentAny = true
		result.sentFilters = result.sentFilters || w.Kind == topic.Filters
	}
	t.noteOwedFilters()
	clear(t.whispers)
	t.logNotes()
	if result.sentAny { // otherwise, a blocked Publish and the flusher would wake each other forever
		t.progress.Broadcast()
	}
	return result
}

// whisperAll offers the node t.whispers, and stores its answers in t.results. The caller must hold Node.mu.
func (t *topicDriver) whisperAll() {
	t.results = t.results[:0]
	t.owesFilters = false // the engine keeps these messages in order
	var err error
	for i := range t.whispers {
		// A smaller message must not overtake one for which the peer had no room.
		isBehindBlocked := i > 0 && t.whispers[i].To == t.whispers[i-1].To && errors.Is(err, ErrSlowPeer)
		if !isBehindBlocked {
			err = t.whisper(&t.whispers[i])
		}
		t.results = append(t.results, err)
	}
}

// whisper queues one message for a peer. The caller must hold Node.mu.
func (t *topicDriver) whisper(w *topic.Whisper) error {
	n := t.n
	t.kindFrame = append(t.kindFrame[:0], w.Kind...)
	n.mu.scratch.whisper = node.WhisperTo{
		Peer:         w.To,
		Content:      n.content([][]byte{t.kindFrame, w.Body}),
		DelaysOthers: w.DelaysOthers,
		Batch:        w.Messages,
		IsUpkeep:     w.Messages == 0, // filters end with the session, so Close need not deliver them
	}
	defer n.release()
	err := n.request(&n.mu.scratch.whisper)
	if err == nil {
		t.noteSent(w)
	}
	if err == nil && n.mu.observers.wantMessages {
		n.notifyMessage(Message{Sent: true, Kind: Whisper, Peer: w.To, Frames: len(n.mu.scratch.frames), Bytes: framing.Size(n.mu.scratch.frames)})
	}
	if err == nil && w.Messages > 0 && n.mu.recipients != nil {
		n.mu.recipients.Published(w.To)
	}
	return err
}

func (t *topicDriver) warn(note node.Note) { t.n.logLimiter.writeAt(slog.LevelWarn, &note) }

// drain rejects further messages, and waits until the node has accepted those that were published. It
// needs no timeout of its own: the node disconnects a peer that stops reading, and the engine sends
// everything to one that does not answer, or dismisses it. drain reports false if ctx ends first.
func (t *topicDriver) drain(ctx context.Context) bool {
	ended := ctx.Done()
	var grace <-chan time.Time
	t.mu.Lock()
	t.isClosed = true
	t.engine.Close()
	t.kickFlusher()
	t.progress.Broadcast()
	t.mu.Unlock()
	for {
		t.mu.Lock()
		names := t.engine.Undelivered()
		progress := t.progress.Next()
		t.mu.Unlock()
		if len(names) == 0 {
			return true
		}
		select {
		case <-progress:
			continue
		case <-ended:
			if errors.Is(ctx.Err(), context.Canceled) {
				ended = nil
				grace = time.After(topicDrainGrace)
				continue
			}
		case <-grace:
		case <-t.n.life.stopping: // another call of Close has given up
			return true
		}
		return false
	}
}
