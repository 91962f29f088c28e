package link

import "sync"

// segment is a run of the encoded bytes that wait to be written.
type segment struct {
	buf     []byte
	written int        // buf[:written] is written
	msgs    int        // messages that end in buf
	bytes   int        // the sizes of all their frames
	memory  memoryKind // where buf comes from
}

// memoryKind identifies the owner of a segment's memory. The connection may change and recycle only its
// own chunks.
type memoryKind uint8

const (
	ownChunk     memoryKind = iota // from newChunk
	sharedFrame                    // one large frame, which may belong to the caller
	backlogChunk                   // small messages that the engine keeps: see QueueEncoded
	backlogBody                    // the content of a large message that the engine keeps
)

// isLarge reports whether s is a part of one large message, which needs a gathering write.
func (s *segment) isLarge() bool { return s.memory == sharedFrame || s.memory == backlogBody }

func (s *segment) free() {
	if s.memory == ownChunk {
		freeChunk(s.buf)
	}
	*s = segment{}
}

// outbox holds the encoded messages of one connection that no writer has taken yet. They are
// one stream of bytes: a segment may begin and end anywhere in a frame.
type outbox struct {
	segs  []segment // oldest first
	msgs  int       // messages in segs and coalesced
	bytes int       // the size of their frames
	pongs int       // PONGs in segs; at most maxPongs

	// The last messages of a stream are encoded here, and copied to the last segment many at a
	// time. Another CPU has read the memory of that segment last, so small writes to it, with a
	// lock between them, would be slow.
	coalesced *coalesceBuf // nil when there is no stream
}

// coalesceBuf collects the encoded messages of a stream.
type coalesceBuf struct {
	buf         []byte // a slice of space
	msgs, bytes int    // the messages in buf, and the size of their frames
	space       [smallChunk]byte
}

var coalesceBufs = sync.Pool{New: func() any { return new(coalesceBuf) }}

// isEmpty reports whether there is nothing to write. coalesced is used only behind a segment.
func (o *outbox) isEmpty() bool { return len(o.segs) == 0 }

// add encodes a message. It copies the frames, but if share is true, it keeps references to
// those of minSharedFrame bytes and more.
func (o *outbox) add(head []byte, content [][]byte, share bool) {
	if !share && len(content) == 1 && o.addNext(head, content[0]) {
		return
	}
	encoded := headerSize(len(head)) + len(head)
	size := len(head)
	for _, f := range content {
		encoded += headerSize(len(f))
		size += len(f)
		if !share || len(f) < minSharedFrame {
			encoded += len(f)
		}
	}
	o.msgs++
	o.bytes += size
	if !share && o.addCoalesced(head, content, encoded) {
		o.coalesced.msgs++
		o.coalesced.bytes += size
		return
	}
	isAdded := !share && o.addWhole(head, content, encoded) // the usual case: small, and in one piece
	if !isAdded {
		o.addFrame(head, len(content) > 0, encoded, false)
		for i, f := range content {
			o.addFrame(f, i < len(content)-1, len(f), share && len(f) >= minSharedFrame)
		}
	}
	last := &o.segs[len(o.segs)-1]
	last.msgs++
	last.bytes += size
}

// addCoalesced encodes the message in coalesced, if it belongs to a stream of small ones.
func (o *outbox) addCoalesced(head []byte, content [][]byte, encoded int) bool {
	if len(o.segs) == 0 || encoded > smallChunk/4 {
		return false
	}
	if s := &o.segs[len(o.segs)-1]; s.memory != ownChunk || cap(s.buf) != largeChunk {
		return false
	}
	if o.coalesced == nil {
		o.coalesced = coalesceBufs.Get().(*coalesceBuf)
		o.coalesced.buf = o.coalesced.space[:0]
	}
	if smallChunk-len(o.coalesced.buf) < encoded {
		o.flushCoalesced()
	}
	o.coalesced.buf = appendMessage(o.coalesced.buf, head, content)
	return true
}

// flushCoalesced copies the messages in coalesced to the segments.
func (o *outbox) flushCoalesced() {
	s := o.coalesced
	if s == nil || len(s.buf) == 0 {
		return
	}
	o.coalesced = nil // so that write does not call flushCoalesced
	o.write(s.buf, len(s.buf))
	last := &o.segs[len(o.segs)-1]
	last.msgs += s.msgs
	last.bytes += s.bytes
	s.buf = s.space[:0]
	s.msgs = 0
	s.bytes = 0
	o.coalesced = s
}

// endCoalescing returns coalesced to its pool after the end of a stream.
func (o *outbox) endCoalescing() {
	if o.coalesced != nil {
		coalesceBufs.Put(o.coalesced)
		o.coalesced = nil
	}
}

// appendMessage encodes a message.
func appendMessage(buf, head []byte, content [][]byte) []byte {
	buf = appendHeader(buf, moreIf(len(content) > 0), len(head))
	buf = append(buf, head...)
	for i, f := range content {
		buf = appendHeader(buf, moreIf(i < len(content)-1), len(f))
		buf = append(buf, f...)
	}
	return buf
}

// addWhole encodes the message into one chunk, if it fits.
func (o *outbox) addWhole(head []byte, content [][]byte, encoded int) bool {
	s := o.room(encoded)
	if cap(s.buf)-len(s.buf) < encoded {
		return false
	}
	s.buf = appendMessage(s.buf, head, content)
	return true
}

// addFrame encodes a frame. ahead is the number of bytes that will follow.
func (o *outbox) addFrame(f []byte, more bool, ahead int, share bool) {
	var header [longHeader]byte
	o.write(appendHeader(header[:0], moreIf(more), len(f)), ahead)
	if share {
		o.segs = append(o.segs, segment{buf: f, memory: sharedFrame})
		return
	}
	o.write(f, ahead)
}

func moreIf(more bool) byte {
	if more {
		return flagMore
	}
	return 0
}

// write appends p to the stream.
func (o *outbox) write(p []byte, ahead int) {
	for {
		s := o.room(max(len(p), ahead))
		n := min(len(p), cap(s.buf)-len(s.buf))
		s.buf = append(s.buf, p[:n]...)
		p = p[n:]
		if len(p) == 0 {
			return
		}
	}
}

// room returns the segment to append to. It has room for n bytes or, if no chunk is that
// large, for at least one.
func (o *outbox) room(n int) *segment {
	o.flushCoalesced()
	if len(o.segs) > 0 {
		s := &o.segs[len(o.segs)-1]
		free := cap(s.buf) - len(s.buf)
		fitsNoChunk := n > largeChunk
		switch {
		case s.memory != ownChunk:
		case free >= n, fitsNoChunk && free > 0 && cap(s.buf) == largeChunk:
			return s
		case cap(s.buf) == smallChunk:
			grown := append(newChunk(largeChunk), s.buf...)
			freeChunk(s.buf)
			s.buf = grown
			if cap(grown)-len(grown) >= n || fitsNoChunk {
				return s
			}
		}
	}
	o.segs = append(o.segs, segment{buf: newChunk(n)})
	return &o.segs[len(o.segs)-1]
}

// take returns all segments to a writer, and continues with the list that the writer has
// used, unless that has grown large.
func (o *outbox) take(used []segment) []segment {
	o.flushCoalesced()
	if cap(used) > maxVector {
		used = nil
	}
	segs := o.segs
	o.restart(used[:0])
	return segs
}

// drop drops everything that no writer has taken.
func (o *outbox) drop() {
	o.flushCoalesced()
	o.endCoalescing()
	for i := range o.segs {
		o.segs[i].free()
	}
	o.restart(nil)
}

// restart forgets the segments and their counts, and continues with the empty list segs.
func (o *outbox) restart(segs []segment) {
	o.segs = segs
	o.msgs = 0
	o.bytes = 0
	o.pongs = 0
}
