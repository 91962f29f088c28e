package backlog

import (
	"slices"
)

const (
	// maxChunk is the size of a busy log's chunks, in bytes. The first chunk is small, and each is four
	// times as large as the one before.
	maxChunk = 64 << 10
	// warmStep is how many bytes of a chunk are claimed at a time: see warm.
	warmStep = 4 << 10
)

// Log is a queue of encoded messages. Messages are numbered from 1 in the order of adding.
// A nil *Log is empty.
type Log struct {
	chunks []chunk   // oldest first; messages are added to the last
	bodies []bodyRef // oldest first
	warmed int       // how many bytes of the last chunk warm has claimed

	added   int64 // the number of the last message
	removed int64 // the number of the last message that was removed; at most added
	size    int   // the bytes in chunks and bodies
}

// chunk holds consecutive messages, each in one piece except for its Body.
type chunk struct {
	buf   []byte
	first int64 // the number of the message at offset; all earlier ones have been removed
	// offset is 0, or the end of the last removed message that had a Body. Decoding must start there,
	// because that message is incomplete.
	offset int
}

// bodyRef attaches a Body to a message.
type bodyRef struct {
	body   *Body
	number int64 // the number of the message that carries body
	end    int   // where the rest of the message ends in its chunk
}

// Wire is the encoding of one or more messages: Inline, followed by Body if that is not nil. It stays
// unchanged until the messages are removed from their Log.
type Wire struct {
	Inline, Body []byte
	Msgs         int // the number of messages
	Bytes        int // the size of their frames, without framing
}

// New returns an empty log.
func New() *Log { return logs.Get().(*Log) }

// Len returns the number of messages.
func (l *Log) Len() int {
	if l == nil {
		return 0
	}
	return int(l.added - l.removed)
}

// Size returns the number of bytes in use. Up to one chunk of them may belong to removed messages.
func (l *Log) Size() int {
	if l == nil {
		return 0
	}
	return l.size
}

// KeepLast removes all but the last n messages. No connection may need the removed ones anymore. It
// returns l, or recycles l and returns nil if nothing is left.
func (l *Log) KeepLast(n int) *Log {
	if n >= l.Len() {
		return l
	}
	l.removeThrough(l.added - int64(n))
	if n > 0 {
		return l
	}
	*l = Log{chunks: l.chunks, bodies: l.bodies}
	logs.Put(l)
	return nil
}

// lastOf returns the number of the last message in a chunk.
func (l *Log) lastOf(chunk int) int64 {
	if chunk == len(l.chunks)-1 {
		return l.added
	}
	return l.chunks[chunk+1].first - 1
}

// removeThrough removes the messages up to and including the number last.
func (l *Log) removeThrough(last int64) {
	l.removed = last
	done := 0
	for ; done < len(l.chunks) && l.lastOf(done) <= last; done++ {
		l.size -= len(l.chunks[done].buf)
		PutBuffer(l.chunks[done].buf)
	}
	l.chunks = slices.Delete(l.chunks, 0, done)

	for done = 0; done < len(l.bodies) && l.bodies[done].number <= last; done++ {
		ref := l.bodies[done]
		l.size -= len(ref.body.buf)
		ref.body.release()
		if len(l.chunks) > 0 && ref.number >= l.chunks[0].first {
			l.chunks[0].first = ref.number + 1
			l.chunks[0].offset = ref.end
		}
	}
	l.bodies = slices.Delete(l.bodies, 0, done)
}

// room returns the last chunk, after adding one if that has no room for n more bytes.
func (l *Log) room(n int) *chunk {
	size := n
	if len(l.chunks) > 0 {
		c := &l.chunks[len(l.chunks)-1]
		if cap(c.buf)-len(c.buf) >= n {
			return c
		}
		size = max(n, min(4*cap(c.buf), maxChunk))
	}
	l.chunks = append(l.chunks, chunk{buf: GetBuffer(size), first: l.added + 1})
	l.warmed = 0
	return &l.chunks[len(l.chunks)-1]
}

// warm brings the next n free bytes of the last chunk c into this CPU's cache. Another CPU has read that
// memory last, so short writes to it, with a lock between them, would each wait for a cache line.
func (l *Log) warm(c *chunk, n int) {
	if len(c.buf)+n > l.warmed && cap(c.buf) == maxChunk {
		l.warmed = min(len(c.buf)+warmStep, maxChunk)
		clear(c.buf[len(c.buf):l.warmed])
	}
}
