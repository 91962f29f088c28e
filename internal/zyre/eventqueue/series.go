package eventqueue

import (
	"context"

	"github.com/zyremesh/go-zyre/node"
)

// The application owns the frames that Recv returns. For a stream of short whispers, they are copied
// from the read buffer into small blocks. That allocates less than giving the buffer away, and
// keeps it in the CPU's cache for the next read.
const (
	copyBlock = 8 << 10 // bytes
	listBlock = 127     // frames; with the allocator's header, they just fit a size class
)

// copySpace holds the blocks that the next frames of a series are copied to. It advances offsets
// instead of slices, because writing a pointer is slow while the garbage collector runs.
type copySpace struct {
	bytes                []byte
	lists                [][]byte
	usedBytes, usedLists int
}

// Next is like Recv for a single event.
func (q *Queue) Next(ctx context.Context) (ev Event, err error) {
	if err := ctx.Err(); err != nil {
		return ev, err
	}
	q.take.Lock()
	// The last message ends the chunk, and another receiver may have to be woken. Recv does both.
	c := q.cur
	isUsual := c != nil && c.run.isSeries() && c.n-c.done > 1 && !q.hasWaiter()
	if !isUsual {
		q.take.Unlock()
		var buf [1]Event
		_, err := q.Recv(ctx, buf[:])
		return buf[0], err
	}
	ev.Kind = node.Whisper
	ev.Peer = c.run.peer
	ev.Name = c.run.name
	ev.Frames = q.copyNext(c, c.n-c.done)
	c.done++
	q.unanswered.reset()
	q.take.Unlock()
	q.progress.tick()
	return ev, nil
}

// copyNext returns a copy of the frames of the next message of a series, of which left messages remain.
// The caller must hold q.take.
func (q *Queue) copyNext(c *chunk, left int) [][]byte {
	body, next := c.run.batch.SeriesAt(c.at)
	c.at = next
	s := &c.copies
	if s.bytes == nil || len(s.bytes)-s.usedBytes < len(body) {
		s.bytes = make([]byte, min(copyBlock, c.bytes-c.bytesOut))
		s.usedBytes = 0
	}
	if s.usedLists == len(s.lists) {
		s.lists = make([][]byte, min(listBlock, left))
		s.usedLists = 0
	}
	end := s.usedBytes + len(body)
	frame := s.bytes[s.usedBytes:end:end]
	copy(frame, body)
	s.usedBytes = end
	frames := s.lists[s.usedLists : s.usedLists+1 : s.usedLists+1]
	frames[0] = frame
	s.usedLists++
	q.out(c, 1, len(body))
	return frames
}
