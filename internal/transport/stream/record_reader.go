package stream

import (
	"io"
	"sync"

	"github.com/zyremesh/go-zyre/internal/transport/record"
)

// A stream waits for data with a small buffer, and borrows a large one while records need it. So
// idle streams need little memory.
const (
	smallBuffer = 2 << 10
	largeBuffer = 2 * (record.MaxPayload + record.MaxOverhead)
)

var largeBuffers = sync.Pool{New: func() any { return new([largeBuffer]byte) }}

// recordReader decrypts the records of one direction. It keeps an incomplete record across a
// timeout. The zero value is ready to use.
type recordReader struct {
	small  []byte
	large  *[largeBuffer]byte // nil unless it is borrowed
	busy   bool               // the last read filled its buffer, so more data is probably waiting
	sealed []byte             // received and not decrypted; its capacity reaches the end of its buffer
	plain  []byte             // decrypted in place and not returned
	err    error              // io.EOF after the end record, or why a record was rejected
}

// read fills p with the data that is available, and calls receive only if there is none.
func (r *recordReader) read(p []byte, session *record.Session, receive func([]byte) (int, error)) (n int, _ error) {
	defer r.returnBuffer()
	for n < len(p) {
		if len(r.plain) > 0 {
			copied := copy(p[n:], r.plain)
			r.plain = r.plain[copied:]
			n += copied
			continue
		}
		if r.err != nil {
			break
		}
		h, err := record.ParseStreamHeader(r.sealed)
		isComplete := h.Length > 0 && len(r.sealed) >= h.RecordSize()
		switch {
		case err != nil:
			r.err = err
		case isComplete:
			n += r.open(p[n:], session, h)
		case n > 0:
			return n, nil
		default:
			if err := r.fill(h.RecordSize(), receive); err != nil {
				return 0, err
			}
		}
	}
	if n > 0 || len(p) == 0 {
		return n, nil
	}
	return 0, r.err
}

// open decrypts the next record into p if it fits, and otherwise into r.plain. It returns the
// number of bytes in p.
func (r *recordReader) open(p []byte, session *record.Session, h record.Header) int {
	next := r.sealed[:h.RecordSize()]
	r.sealed = r.sealed[len(next):]
	fits := h.Payload <= len(p)
	dst := next[h.Length:h.Length]
	if fits {
		dst = p[:0]
	}
	plain, err := session.Open(dst, h, next)
	switch {
	case err != nil:
		r.err = err
	case h.Payload == 0:
		r.err = io.EOF
	case fits:
		return len(plain)
	default:
		r.plain = plain
	}
	return 0
}

// fill receives more bytes of a record that needs size bytes in all.
func (r *recordReader) fill(size int, receive func([]byte) (int, error)) error {
	if r.small == nil {
		r.small = make([]byte, smallBuffer)
	}
	if needsLarge := size > smallBuffer || r.busy; needsLarge && r.large == nil {
		r.large = largeBuffers.Get().(*[largeBuffer]byte)
	}
	buf := r.small
	if r.large != nil {
		buf = r.large[:]
	}
	if cap(r.sealed) != len(buf) { // otherwise it is at the start of buf already
		r.sealed = append(buf[:0], r.sealed...)
	}
	n, err := receive(buf[len(r.sealed):])
	r.sealed = buf[:len(r.sealed)+n]
	r.busy = len(r.sealed) == len(buf)
	switch {
	case n > 0:
		return nil
	case err == io.EOF:
		return errTruncated
	}
	return err
}

func (r *recordReader) returnBuffer() {
	if r.large != nil && len(r.sealed) == 0 && len(r.plain) == 0 {
		largeBuffers.Put(r.large)
		r.large = nil
		r.sealed = nil
		r.plain = nil
	}
}
