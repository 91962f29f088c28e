package link

import (
	"github.com/zyremesh/go-zyre/curve"
)

// curveBoxes are the MESSAGEs of CURVE. Their frames have no flag but LONG: MORE is encrypted,
// and libzmq drops frames with COMMAND.
type curveBoxes struct{ *curve.Session }

func (curveBoxes) overhead() int { return curve.SealedOverhead }

func (r curveBoxes) seal(dst, record []byte) []byte {
	flags := record[0] & flagMore
	if record[0]&flagCommand != 0 {
		flags |= curve.FlagCommand
	}
	record[0] = flags
	dst = appendHeader(dst, 0, len(record)+curve.SealedOverhead)
	return r.Seal(dst, record)
}

func (r curveBoxes) open(dst, body []byte) ([]byte, error) {
	start := len(dst)
	dst, err := r.Open(dst, body)
	if err != nil {
		return dst, err
	}
	flags := dst[start]
	dst[start] = flags & curve.FlagMore
	if flags&curve.FlagCommand != 0 {
		dst[start] |= flagCommand
	}
	return dst, nil
}

// sealSome encrypts the next frames that the writer has taken, and puts them into its empty
// batch. It reports whether there were any. The writer does this without a lock, in the order
// in which frames are sent. It encrypts about sealAhead bytes at a time, so that the network
// does not wait, and a long queue is not in memory twice.
func (c *Conn) sealSome() bool {
	if c.boxes == nil || c.writer.unsealed.done() {
		return false
	}
	sealed := outbox{segs: c.writer.batch[:0]}
	for size := 0; size < sealAhead && !c.writer.unsealed.done(); {
		record := c.writer.unsealed.record()
		n := c.boxes.overhead() + len(record)
		n += headerSize(n)
		size += n
		if n <= largeChunk {
			s := sealed.room(n)
			s.buf = c.boxes.seal(s.buf, record)
		} else {
			buf := c.boxes.seal(make([]byte, 0, n), record)
			sealed.segs = append(sealed.segs, segment{buf: buf, memory: sharedFrame})
		}
		msgs, bytes := c.writer.unsealed.ended()
		last := &sealed.segs[len(sealed.segs)-1]
		last.msgs += msgs
		last.bytes += bytes
	}
	c.writer.batch = sealed.segs
	c.writer.next = 0
	return true
}

// frameWalker reads the frames of a list of segments, and frees the segments that it has passed.
type frameWalker struct {
	segs       []segment // the encoded frames
	index, off int       // the next byte is segs[index].buf[off]
	counted    int       // segs[:counted] were reported by ended and are freed
	scratch    []byte    // holds a frame that spans segments, or that must not be changed in place
}

// restart resumes at the beginning of segs. It frees what is left of the previous list.
func (s *frameWalker) restart(segs []segment) {
	for i := s.counted; i < len(s.segs); i++ {
		s.segs[i].free()
	}
	s.segs = segs
	s.index = 0
	s.off = 0
	s.counted = 0
	if cap(s.scratch) > smallChunk {
		s.scratch = nil
	}
}

// done moves to the segment that has the next byte, and reports whether there is none.
func (s *frameWalker) done() bool {
	for s.index < len(s.segs) && s.off == len(s.segs[s.index].buf) {
		s.index++
		s.off = 0
	}
	return s.index == len(s.segs)
}

// record returns the next frame: one byte with its flags, without LONG, and its body. It is valid
// until the next call of ended, and may be changed.
func (s *frameWalker) record() []byte {
	var header [longHeader]byte
	have := s.copy(header[:shortHeader])
	if header[0]&flagLong != 0 {
		have += s.copy(header[have:])
	}
	flags, size, _, err := parseHeader(header[:have])
	if err != nil {
		panic("invariant: link: cannot decode data that was just encoded")
	}
	flags &^= flagLong
	n := int(size)
	if s.off > 0 && s.segs[s.index].memory == ownChunk && len(s.segs[s.index].buf)-s.off >= n {
		// The byte in front belongs to the header, which has been read.
		record := s.segs[s.index].buf[s.off-1 : s.off+n]
		s.off += n
		record[0] = flags
		return record
	}
	if cap(s.scratch) < 1+n {
		s.scratch = make([]byte, 1+n)
	}
	s.scratch = s.scratch[:1+n]
	s.scratch[0] = flags
	s.copy(s.scratch[1:])
	return s.scratch
}

// copy reads len(dst) bytes. The segments must have them.
func (s *frameWalker) copy(dst []byte) int {
	for n := 0; n < len(dst); {
		s.done()
		took := copy(dst[n:], s.segs[s.index].buf[s.off:])
		s.off += took
		n += took
	}
	return len(dst)
}

// ended returns the number of messages in the segments passed since the last call, and the size of
// their frames, and frees the segments.
func (s *frameWalker) ended() (msgs, bytes int) {
	s.done()
	for ; s.counted < s.index; s.counted++ {
		msgs += s.segs[s.counted].msgs
		bytes += s.segs[s.counted].bytes
		s.segs[s.counted].free()
	}
	return msgs, bytes
}
