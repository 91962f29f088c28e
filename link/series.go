package link

import (
	"encoding/binary"
	"math"
	"slices"
)

// A series is a stream of short messages, which are most of the traffic of a busy connection. Each
// has two frames with short headers. The first frame, the head, has 6 bytes: 4 that are equal in all
// messages, and a number that grows by one. The first 8 bytes of a message thus form one word that
// can be compared at once, and no index of frames is needed until a message is requested by its
// number.
const (
	seriesHead = 6
	// seriesExtra is the size of a message without the body of its second frame.
	seriesExtra = shortHeader + seriesHead + shortHeader
	// seriesLongest is the size of the longest message.
	seriesLongest = seriesExtra + maxShort
)

// seriesPrefix returns the first 8 bytes of a message: the header and the body of its first frame.
func seriesPrefix(head [seriesHead]byte) uint64 {
	return flagMore<<56 | seriesHead<<48 | uint64(binary.BigEndian.Uint32(head[:]))<<16 | uint64(binary.BigEndian.Uint16(head[4:]))
}

// putSeriesMessage encodes a message into buf, which has exactly its size.
func putSeriesMessage(buf []byte, word uint64, body []byte) {
	_ = buf[seriesExtra-1]
	binary.BigEndian.PutUint64(buf, word)
	buf[seriesExtra-2] = 0
	buf[seriesExtra-1] = byte(len(body))
	copy(buf[seriesExtra:], body)
}

// PutSeries queues a series: short two-frame messages whose first frames differ only in a
// consecutive sequence number. The caller must hold Config.Guard. head is the 6-byte first frame of
// the first message. Each element of messages contains one second frame of up to 255 bytes. The
// sequence number must not exceed 65535.
func (c *Conn) PutSeries(head []byte, messages [][][]byte) {
	if c.state.isOpen() {
		c.queue.outbox.addSeries([seriesHead]byte(head), messages)
	}
}

// addSeries encodes a series. The result is the same as with add.
func (o *outbox) addSeries(head [seriesHead]byte, messages [][][]byte) {
	word := seriesPrefix(head)
	room := seriesLongest
	if len(o.segs) == 0 && len(messages) > smallChunk/seriesLongest {
		room = largeChunk // the series would need a large chunk anyway
	}
	for ; len(messages) > 0; room = seriesLongest {
		s := o.room(room)
		buf := s.buf
		size := 0
		n := 0
		for _, content := range messages {
			body := content[0]
			at := len(buf)
			end := at + seriesExtra + len(body)
			if end > cap(buf) {
				break
			}
			buf = buf[:end]
			putSeriesMessage(buf[at:], word, body)
			size += seriesHead + len(body)
			word++
			n++
		}
		s.buf = buf
		s.msgs += n
		s.bytes += size
		o.msgs += n
		o.bytes += size
		messages = messages[n:]
	}
}

// addNext adds a message that may belong to a series to coalesced. It reports false, and has done
// nothing, if the message does not fit.
func (o *outbox) addNext(head, body []byte) bool {
	s := o.coalesced
	if s == nil || len(s.buf) == 0 || len(head) != seriesHead || len(body) > maxShort {
		return false
	}
	at := len(s.buf)
	end := len(s.buf) + seriesExtra + len(body)
	if end > len(s.space) {
		return false
	}
	s.buf = s.space[:end]
	putSeriesMessage(s.buf[at:], seriesPrefix([seriesHead]byte(head)), body)
	s.msgs++
	s.bytes += seriesHead + len(body)
	o.msgs++
	o.bytes += seriesHead + len(body)
	return true
}

// Series returns the number of messages and the first head, if all messages of b are a series.
// Otherwise, it returns 0. Use SeriesAt to iterate over a series efficiently.
func (b *Batch) Series() (n int, head []byte) {
	if b.seriesLen == 0 {
		return 0, nil
	}
	return b.seriesLen, b.data[shortHeader : shortHeader+seriesHead]
}

// SeriesBytes returns the size of all second frames of a series.
func (b *Batch) SeriesBytes() int { return b.seriesEnd - b.seriesLen*seriesExtra }

// seriesWraps reports whether the last message of a series has the highest number.
func (b *Batch) seriesWraps() bool {
	return b.seriesLen > 0 && int(binary.BigEndian.Uint16(b.data[shortHeader+seriesHead-2:]))+b.seriesLen > math.MaxUint16
}

// SeriesAt returns the second frame of the message at offset at, and the offset of the next message.
// The first message has offset 0.
func (b *Batch) SeriesAt(at int) (body []byte, next int) {
	start := at + seriesExtra
	next = start + int(b.data[start-1])
	return b.data[start:next:next], next
}

// takeSeries decodes a series at the start of data, where a message begins. If ok is true, left is
// the beginning of a message, or empty. Otherwise, something else follows in left, and decode has to
// handle it.
func (d *decoder) takeSeries(b *Batch) (left []byte, ok bool) {
	data := b.data
	at := 0
	n := 0
	word := binary.BigEndian.Uint64(data)
	if word>>48 != flagMore<<8|seriesHead || uint32(word>>16) == math.MaxUint32 {
		return data, false // no series, or its number may overflow into the other bytes
	}
	for at+seriesExtra <= len(data) {
		if binary.BigEndian.Uint64(data[at:]) != word || data[at+seriesExtra-2] != 0 {
			b.seriesLen = n
			b.seriesEnd = at
			return data[at:], false
		}
		end := at + seriesExtra + int(data[at+seriesExtra-1])
		if end > len(data) {
			break
		}
		word++
		at = end
		n++
	}
	b.seriesLen = n
	b.seriesEnd = at
	if at == len(data) {
		return data[at:], true
	}
	beginsMessage := data[at] == flagMore && !messageEnds(data[at:])
	return data[at:], beginsMessage
}

// maybeSeries reports whether data should be tried as a series. A single message is faster with an
// index, and the limits must allow every message of two short frames.
func (d *decoder) maybeSeries(data []byte) bool {
	if len(data) <= smallChunk || d.boxes != nil {
		return false
	}
	beginsMessage := d.messageSize == 0 && len(d.doneFrames) == 0
	isWithinLimits := d.opening == nil && d.limits.Frames >= 2 && d.limits.Message >= 2*maxShort
	return beginsMessage && isWithinLimits
}

// rewind returns the bytes to prepend to the next read: rest, the incomplete frame of an unfinished
// message. If the complete frames before it are short, rewind returns them as well, so that the
// next read begins with a message.
func (d *decoder) rewind(b *Batch, rest []byte) []byte {
	first := b.wholeFrames()
	if d.boxes != nil || first == len(b.spans) || b.spans[first].off&separateBit != 0 {
		return rest
	}
	start := int(b.spans[first].off) - shortHeader
	if len(b.data)-start > seriesLongest {
		return rest
	}
	between := len(b.data) - len(rest) - start
	for _, s := range b.spans[first:] {
		between -= shortHeader + int(s.n)
	}
	if between != 0 {
		return rest // there were commands, which have been handled
	}
	b.spans = b.spans[:first]
	d.messageSize = 0
	return b.data[start:]
}

func (b *Batch) needIndex() {
	if b.seriesLen > 0 {
		b.index()
	}
}

// index adds the index of frames that a series does not have.
func (b *Batch) index() {
	at := 0
	b.spans = slices.Grow(b.spans, 2*b.seriesLen)
	b.ends = slices.Grow(b.ends, b.seriesLen)
	for range b.seriesLen {
		body, next := b.SeriesAt(at)
		b.spans = append(b.spans,
			span{off: uint32(at + shortHeader), n: seriesHead},
			span{off: uint32(next - len(body)), n: uint32(len(body))})
		b.ends = append(b.ends, len(b.spans))
		at = next
	}
	b.seriesLen = 0
}

// bodies returns the second frames of a whole series.
func (b *Batch) bodies() [][]byte {
	bodies := b.newList(b.seriesLen)
	at := 0
	for i := range bodies {
		bodies[i], at = b.SeriesAt(at)
	}
	return bodies
}
