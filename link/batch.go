package link

// Batch holds the complete messages from one read, in order. It belongs to the Conn, and is valid
// until Handler.Receive returns.
//
// It stores offsets instead of pointers to frames, because scanning pointers would cost the garbage
// collector more time than the read itself.
type Batch struct {
	data      []byte   // the bytes of the read, which hold most frames
	separate  [][]byte // the frames that are not in data
	spans     []span   // the location of each frame
	ends      []int    // ends[i] is the index in spans after message i
	listSpace [][]byte // memory for a short list of frames, allocated with data; nil once used
	allFrames [][]byte // a slice for each span; nil until Message is called
	kept      bool     // Keep was called, so the memory of the frames is never reused

	// A series has no spans and ends until index builds them.
	seriesLen int // the number of its messages; 0 if b is not a series, or is indexed
	seriesEnd int // their end in data

	buf   *readBuf // the buffer that contains this Batch
	taken *bool    // the reader's flag, which Take sets; nil if b cannot be taken
}

// span is the location of a frame.
type span struct {
	off uint32 // offset in data, or separateBit and an index in separate
	n   uint32 // size in data; in separate, 1 if the memory can be reused
}

const separateBit = 1 << 31

// Len returns the number of messages.
func (b *Batch) Len() int { return max(b.seriesLen, len(b.ends)) }

// Message returns the frames of message i. There is always at least one. It is safe to append to a
// frame or to the returned slice. Unless Keep is called, their memory is reused after Receive
// returns.
func (b *Batch) Message(i int) [][]byte {
	if b.allFrames == nil {
		b.buildFrames()
	}
	start, end := b.bounds(i)
	return b.allFrames[start:end:end]
}

// Head returns the first frame of message i. Its memory is reused as described for Message.
func (b *Batch) Head(i int) []byte {
	b.needIndex()
	start, _ := b.bounds(i)
	return b.frame(start)
}

// Content returns the number of frames that follow the head of message i, and their size.
func (b *Batch) Content(i int) (frames, bytes int) {
	b.needIndex()
	start, end := b.bounds(i)
	for _, s := range b.spans[start+1 : end] {
		if s.off&separateBit != 0 {
			bytes += len(b.separate[s.off&^separateBit])
		} else {
			bytes += int(s.n)
		}
	}
	return end - start - 1, bytes
}

// First returns the frame that follows the head of message i, or nil if there is none.
func (b *Batch) First(i int) []byte {
	b.needIndex()
	start, end := b.bounds(i)
	if start+1 >= end {
		return nil
	}
	return b.frame(start + 1)
}

// Contents returns the frames of the messages with indexes in [from, end), without their heads.
// Retaining them holds less memory than retaining the result of Message.
func (b *Batch) Contents(from, end int) [][]byte {
	if from == end {
		return nil
	}
	if from == 0 && end == b.seriesLen {
		return b.bodies()
	}
	b.needIndex()
	first, _ := b.bounds(from)
	_, last := b.bounds(end - 1)
	contents := b.newList(last - first - (end - from))
	k := 0
	for _, end := range b.ends[from:end] {
		for i := first + 1; i < end; i++ {
			contents[k] = b.frame(i)
			k++
		}
		first = end
	}
	return contents
}

// AppendContent appends the frames of message i after its head to dst.
func (b *Batch) AppendContent(dst [][]byte, i int) [][]byte {
	b.needIndex()
	start, end := b.bounds(i)
	for i := start + 1; i < end; i++ {
		dst = append(dst, b.frame(i))
	}
	return dst
}

// bounds returns the range of message i in spans.
func (b *Batch) bounds(i int) (start, end int) {
	if i > 0 {
		start = b.ends[i-1]
	}
	return start, b.ends[i]
}

// frame returns frame i of the Batch.
func (b *Batch) frame(i int) []byte {
	s := b.spans[i]
	if s.off&separateBit != 0 {
		f := b.separate[s.off&^separateBit]
		return f[:len(f):len(f)]
	}
	end := s.off + s.n
	return b.data[s.off:end:end]
}

// reset empties b and keeps its memory, if that is not large.
func (b *Batch) reset() {
	clear(b.separate)
	if cap(b.spans) > maxSpans {
		b.spans = nil
		b.ends = nil
	}
	*b = Batch{spans: b.spans[:0], ends: b.ends[:0], separate: b.separate[:0], buf: b.buf}
}

// addSeparate adds a frame that is stored outside data.
func (b *Batch) addSeparate(f []byte) {
	b.spans = append(b.spans, span{off: separateBit | uint32(len(b.separate))})
	b.separate = append(b.separate, f)
}

// newList returns memory for a list of n frames, which a handler may keep.
func (b *Batch) newList(n int) [][]byte {
	if n > cap(b.listSpace) {
		return make([][]byte, n)
	}
	room := b.listSpace[:n:n]
	b.listSpace = nil
	return room
}

// buildFrames makes the list of all frames.
func (b *Batch) buildFrames() {
	b.needIndex()
	b.allFrames = b.newList(len(b.spans))
	for i := range b.allFrames {
		b.allFrames[i] = b.frame(i)
	}
}

// Keep transfers ownership of the frames and their lists to the handler, so that their memory is not
// reused. It may be called before or after Message. Retaining one frame retains the whole batch, plus
// 128 bytes, or 48 bytes per frame with standard CURVE. A frame that arrived in several reads retains up
// to twice its size.
func (b *Batch) Keep() { b.kept = true }

// Take lets the handler keep using the batch after Receive has returned, until it calls Free. It
// reports false if the batch is only a small copy of the data that was read. The handler should
// then use Keep, which is just as cheap.
func (b *Batch) Take() bool {
	if b.taken == nil {
		return false
	}
	*b.taken = true
	b.taken = nil
	if cap(b.spans) > max(4*len(b.spans), 64) {
		// Many batches may wait at a time, so none should hold much more than it needs.
		b.spans = append([]span(nil), b.spans...)
		b.ends = append([]int(nil), b.ends...)
	}
	return true
}

// Free releases a batch that was retained with Take. Unless Keep was called, its frames must not be
// used afterwards.
func (b *Batch) Free() {
	if !b.kept {
		b.recycle()
	}
	b.buf.end(b.kept)
	putReadBuf(b.buf)
}

// recycle returns the memory of large frames to the pool.
func (b *Batch) recycle() {
	for _, s := range b.spans {
		if s.off&separateBit != 0 && s.n == 1 {
			freeBody(b.separate[s.off&^separateBit])
		}
	}
}

// wholeFrames returns the number of frames of complete messages.
func (b *Batch) wholeFrames() int {
	if len(b.ends) == 0 {
		return 0
	}
	return b.ends[len(b.ends)-1]
}
