package zyre

import (
	"context"

	"github.com/zyremesh/go-zyre/zre"
)

// WhisperBatch sends several messages to one peer, in order. messages[i] contains the
// frames of message i. For many single-frame messages of up to 255 bytes, it is faster
// than individual calls to Whisper: see docs/reference/performance.md.
//
// It returns the number of messages that were queued. If that is less than len(messages), the error
// explains why the first unsent message failed, and is one of the errors of Whisper. The caller may
// reuse messages and their frames after the call.
func (n *Node) WhisperBatch(ctx context.Context, peer ID, messages ...[][]byte) (int, error) {
	if n.mu.Reentered() {
		return 0, ErrInCallback
	}
	sent := 0
	for {
		if err := ctx.Err(); err != nil || len(messages) == 0 {
			return sent, err
		}
		queued := n.series(peer, messages[sent:], marksUpkeep(ctx, messages[sent]))
		if queued == 0 {
			if err := n.Whisper(ctx, peer, messages[sent]...); err != nil {
				return sent, err
			}
			queued = 1
		}
		sent += queued
		if sent == len(messages) {
			return sent, nil
		}
	}
}

// series queues the first of messages, as many as are short and have room, under one lock.
func (n *Node) series(peer ID, messages [][][]byte, isUpkeep bool) int {
	if len(messages) == 0 || !short(messages[0]) {
		return 0
	}
	n.mu.Lock()
	if !n.mu.phase.active() || n.topics.owesFilters {
		n.mu.Unlock()
		return 0
	}
	now := n.clock.now()
	number, first, k := n.mu.engine.AppendAll(now, peer, messages, isUpkeep)
	if k == 0 {
		n.mu.Unlock()
		return 0
	}
	n.mu.alarm.Set(now, n.mu.engine.Next())
	w := n.connected(number)
	if w != nil {
		if wire := n.mu.engine.Appended(); wire != nil {
			w.conn.QueueEncoded(wire)
		} else {
			w.conn.PutSeries(zre.AppendWhisper(n.mu.scratch.head[:0], first), messages[:k])
		}
		n.mu.counts.sent += uint64(k)
	}
	if n.mu.observers.wantMessages {
		for _, frames := range messages[:k] {
			n.notifyMessage(Message{Sent: true, Kind: Whisper, Peer: peer, Frames: 1, Bytes: len(frames[0])})
		}
	}
	n.mu.Unlock()
	if w != nil {
		w.conn.Flush()
	}
	return k
}

// short reports whether a message can be part of a series.
func short(frames [][]byte) bool { return len(frames) == 1 && len(frames[0]) <= shortFrame }

// shortFrame is the longest frame, in bytes, with a one-byte length.
const shortFrame = 255
