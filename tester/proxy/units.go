package proxy

import "encoding/binary"

const (
	greetingSize = 64       // RFC 23, "Formal Grammar"
	maxFrame     = 64 << 10 // larger frames are handled in pieces of this size
)

// frameSplitter divides one direction of a ZMTP connection into its greeting and its
// frames with their headers, so that these can be lost, repeated and swapped.
// Encrypted records have the headers of frames, so it divides them in the same way.
type frameSplitter struct {
	buf     []byte // received part of the next unit
	greeted bool
	rest    uint64 // remaining size of a frame that is passed on in pieces
}

// take adds received data.
func (u *frameSplitter) take(b []byte) { u.buf = append(u.buf, b...) }

// next returns the next unit or piece, or nil if it is not complete. It is valid until
// take is called.
func (u *frameSplitter) next() []byte {
	n := u.size()
	if n == 0 || n > uint64(len(u.buf)) {
		return nil
	}
	unit := u.buf[:n:n]
	u.buf = u.buf[n:]
	return unit
}

// size returns the size of the next unit, or 0 if it is not known yet.
func (u *frameSplitter) size() uint64 {
	switch {
	case len(u.buf) == 0:
		return 0
	case u.rest > 0:
		n := min(u.rest, uint64(len(u.buf)))
		u.rest -= n
		return n
	case !u.greeted:
		if len(u.buf) < greetingSize {
			return 0
		}
		u.greeted = true
		return greetingSize
	}
	head, body := uint64(2), uint64(0)
	if u.buf[0]&0x02 != 0 { // LONG; RFC 23, "Framing"
		head = 9
	}
	switch {
	case uint64(len(u.buf)) < head:
		return 0
	case head == 2:
		body = uint64(u.buf[1])
	default:
		body = binary.BigEndian.Uint64(u.buf[1:])
	}
	if body <= maxFrame {
		return head + body
	}
	u.rest = body
	return head
}
