package stream

import (
	"io"

	"github.com/zyremesh/go-zyre/internal/link/record"
)

// recordReader decrypts the records of one direction. It keeps an incomplete record across a
// timeout.
type recordReader struct {
	account    *bufferAccount
	small      []byte
	buf        []byte // small, or a borrowed buffer; nil before the first read
	readsAhead bool   // buf is large, and account does not charge for it
	busy       bool   // the last read filled its buffer, so more data is probably waiting
	sealed     []byte // received and not decrypted; its capacity reaches the end of buf
	plain      []byte // decrypted in place and not returned
	err        error  // io.EOF after the end record, or why a record was rejected
}

// read fills p with the data that is available, and calls receive only if there is none.
func (r *recordReader) read(p []byte, session *record.Session, receive func([]byte) (int, error)) (n int, _ error) {
	defer func() { r.endRead(n > 0) }()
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
		case err != nil && r.sealed[0] == receipt[0]:
			r.err = errTruncated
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
	r.chooseBuffer(size)
	if cap(r.sealed) != len(r.buf) { // otherwise it is at the start of buf already
		r.sealed = append(r.buf[:0], r.sealed...)
	}
	if r.readsAhead || len(r.buf) == smallBuffer {
		r.account.charge(0)
	} else {
		r.account.charge(len(r.buf))
	}
	n, err := receive(r.buf[len(r.sealed):])
	r.sealed = r.buf[:len(r.sealed)+n]
	r.busy = len(r.sealed) == len(r.buf)
	if n > 0 {
		return nil
	}
	if err != nil && !isDeadline(err) {
		r.sealed = nil // the record can never be completed
	}
	if err == io.EOF {
		return errTruncated
	}
	return err
}

// chooseBuffer makes buf large enough for a record of size bytes, and larger if that is faster.
func (r *recordReader) chooseBuffer(size int) {
	if r.small == nil {
		r.small = make([]byte, smallBuffer)
		r.buf = r.small
	}
	wantsMore := size > smallBuffer || r.busy
	switch {
	case r.readsAhead || !wantsMore:
		return
	case r.account.startReadAhead():
		r.readsAhead = true
		size = largeBuffer
	case len(r.sealed) > 0:
		size = max(size, mediumBuffer)
	}
	if size > len(r.buf) {
		r.moveTo(borrowBuffer(size))
	}
}

// moveTo replaces the buffer. plain must be empty.
func (r *recordReader) moveTo(buf []byte) {
	r.sealed = append(buf[:0], r.sealed...)
	r.plain = nil
	returnBuffer(r.buf)
	r.buf = buf
}

// endRead returns a borrowed buffer that is no longer needed.
func (r *recordReader) endRead(hasDelivered bool) {
	if len(r.buf) <= smallBuffer {
		return
	}
	if r.err != nil {
		r.sealed = nil
	}
	switch {
	case len(r.sealed) == 0 && len(r.plain) == 0:
		r.moveTo(r.small)
		r.readsAhead = false
		r.account.endReadAhead()
		r.account.charge(0)
	case !hasDelivered:
	case len(r.buf) == mediumBuffer:
		// The stream now waits for the application, which must not look like a stalled peer.
		r.account.charge(0)
	default:
		r.account.share.Progress()
	}
}
