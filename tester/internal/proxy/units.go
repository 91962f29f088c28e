package proxy

import (
	"encoding/binary"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/record"
)

const (
	greetingSize = 64 // RFC 23, "Formal Grammar"
	// maxFrame is the largest frame that is one unit, and covers every record. Larger frames are
	// passed on in pieces.
	maxFrame = record.MaxPayload + record.MaxOverhead
)

// frameSplitter divides one direction of a ZMTP connection into its greeting and its
// frames with their headers, so that these can be lost, repeated and swapped.
// Encrypted records have the headers of frames, so it divides them in the same way. A preamble,
// and the status byte that answers it, are units too.
type frameSplitter struct {
	buf     []byte // received part of the next unit
	greeted bool
	rest    uint64 // remaining size of a frame that is passed on in pieces

	// An inbox answers a preamble with its greeting and a status byte, which looks like the
	// beginning of a frame. Only the opposite direction knows that one is due.
	opposite    *frameSplitter
	statusesDue atomic.Int32
}

// pairWith makes u and other the two directions of one connection.
func (u *frameSplitter) pairWith(other *frameSplitter) {
	u.opposite = other
	other.opposite = u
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
		return u.openingSize()
	case u.statusesDue.Load() > 0:
		u.statusesDue.Add(-1)
		u.greeted = false // the connection starts afresh
		return 1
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

// openingSize returns the size of the preamble or greeting that comes next, or 0 if it is incomplete.
func (u *frameSplitter) openingSize() uint64 {
	switch isPreamble := u.buf[0] == preamble.Mark; {
	case isPreamble && len(u.buf) >= preamble.Size:
		if u.opposite != nil {
			u.opposite.statusesDue.Add(1)
		}
		return preamble.Size
	case !isPreamble && len(u.buf) >= greetingSize:
		u.greeted = true
		return greetingSize
	}
	return 0
}
