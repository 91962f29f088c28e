package node

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// maxIdleControls is the largest capacity that an empty sendQueue.controls keeps.
const maxIdleControls = 8

// sendQueue accounts for the messages of a mailbox that the network has not accepted yet. The driver
// holds the messages themselves, and reports their progress with Wrote.
type sendQueue struct {
	msgs  int // never negative
	bytes int // including header frames; never negative

	// The part of them that may exceed the limits: resent messages, and answers (see answers.go). Writes count
	// against it first.
	exemptMsgs, exemptBytes int

	// A peer can fill the queue with the engine's own messages, which must not count as whispers or shouts.
	written  int   // the messages that have left the queue; may wrap
	controls []int // for each of the engine's messages in the queue, written+msgs after it was added

	progressAt    mono.Time // when the network last accepted something, or the queue stopped being empty
	lastAddedAt   mono.Time // when the last message was added, except by Append, which has no clock
	bulkWrittenAt mono.Time // when the network last accepted bulkBytes, or a part of a long message

	msgsUntilPing int       // queued messages up to and including the oldest unanswered PING; 0 once it is written
	pingWrittenAt mono.Time // when the network accepted that PING

	blocked    blockedShout // the shout that waits for room, if any
	hasRefused bool         // a sender has found no room since a message last left the queue
}

// blockedShout is a shout that waits for room in one member's queue, and so delays all members.
type blockedShout struct {
	since   mono.Time     // when the wait began, or a message last left the queue; mono.Never if none waits
	bytes   int           // the room that it needs
	timeout time.Duration // Config.SlowPeer, or less if the member has overflowed before
}

// deadline returns when the member is too slow, or mono.Never.
func (s *blockedShout) deadline() mono.Time { return s.since.Add(s.timeout) }

func newSendQueue() sendQueue {
	return sendQueue{bulkWrittenAt: longAgo, pingWrittenAt: longAgo, blocked: blockedShout{since: mono.Never}}
}

// add accounts for messages that were queued at now.
func (q *sendQueue) add(now mono.Time, msgs, bytes int) {
	if q.msgs == 0 {
		q.progressAt = now
	}
	q.lastAddedAt = now
	q.msgs += msgs
	q.bytes += bytes
}

// markControl records that the last message is neither a whisper nor a shout.
func (q *sendQueue) markControl() { q.controls = append(q.controls, q.written+q.msgs) }

// contentMsgs returns the number of whispers and shouts.
func (q *sendQueue) contentMsgs() int { return q.msgs - len(q.controls) }

// forgetControls is called when that many messages have left the queue.
func (q *sendQueue) forgetControls(msgs int) {
	q.written += msgs
	done := 0
	for done < len(q.controls) && q.controls[done]-q.written <= 0 {
		done++
	}
	q.controls = slices.Delete(q.controls, 0, done)
	if len(q.controls) == 0 && cap(q.controls) > maxIdleControls {
		q.controls = nil
	}
}

// hasRoom reports whether size more bytes may be queued. An empty queue accepts one message of any size.
func (q *sendQueue) hasRoom(size int, l *Limits) bool {
	fits := q.msgs < l.QueueMsgs && q.bytes+size <= l.QueueBytes
	return q.msgs == 0 || fits
}

// isOverLimit reports whether the queue has no room even for the engine's own messages.
func (q *sendQueue) isOverLimit(l *Limits) bool {
	return q.msgs-q.exemptMsgs > controlFactor*l.QueueMsgs || q.bytes-q.exemptBytes > controlFactor*l.QueueBytes+l.Message
}

// wrote removes the messages that the network has accepted.
func (q *sendQueue) wrote(msgs, bytes int, now mono.Time, l *Limits) {
	q.forgetControls(min(msgs, q.msgs))
	q.msgs = max(0, q.msgs-msgs)
	q.bytes = max(0, q.bytes-bytes)
	q.exemptMsgs = max(0, q.exemptMsgs-msgs)
	q.exemptBytes = max(0, q.exemptBytes-bytes)
	q.progressAt = now
	q.hasRefused = q.hasRefused && msgs == 0
	if msgs == 0 || bytes >= bulkBytes {
		q.bulkWrittenAt = now
	}
	if q.msgsUntilPing > 0 {
		q.msgsUntilPing = max(0, q.msgsUntilPing-msgs)
		if q.msgsUntilPing == 0 {
			q.pingWrittenAt = now
		}
	}
	if q.hasRoom(q.blocked.bytes, l) {
		q.blocked.since = mono.Never
	} else if msgs > 0 && q.blocked.since != mono.Never {
		q.blocked.since = now // a large shout may need more room than one write frees
	}
}

// pingSentAt returns when the oldest unanswered PING was sent. While the PING waits in the queue, that
// is the time when the network last accepted something.
func (q *sendQueue) pingSentAt() mono.Time {
	if q.msgsUntilPing > 0 {
		return q.progressAt
	}
	return q.pingWrittenAt
}

// isPingQueued reports whether a PING waits behind data that the network is still accepting.
func (q *sendQueue) isPingQueued(now mono.Time, grace time.Duration) bool {
	return q.msgsUntilPing > 0 && now.Sub(q.progressAt) < grace
}
