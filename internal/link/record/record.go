// Package record implements the record layer that two nodes use after a CURVE handshake if both
// support it: cipher negotiation, key derivation, and the encryption of records. It does no I/O.
// docs/protocols/records.md is the specification.
//
// A record carries a part of the ZMTP byte stream, and is itself framed like a ZMTP frame:
//
//	00  size (1)  ciphertext  tag (16)    if size, which includes the tag, is at most 255
//	02  size (8)  ciphertext  tag (16)    otherwise
package record

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
)

const (
	// MaxPayload is the largest plaintext of one record, in bytes.
	MaxPayload = 64 << 10
	// MaxOverhead is the most that a record adds to its payload, in bytes.
	MaxOverhead = longHeader + tagSize

	tagSize     = 16
	shortHeader = 2
	longHeader  = 9
	formShort   = 0x00
	formLong    = 0x02
)

var (
	// ErrInvalid reports a record that is malformed, modified, replayed, reflected or out of order.
	ErrInvalid = errors.New("invalid record")
	// ErrTooLarge reports a header that announces a payload above MaxPayload.
	ErrTooLarge = errors.New("record too large")
)

// Header describes a record. It is not authenticated until the record has been opened.
type Header struct {
	Length  int // size of the header itself, in bytes; 0 if it is incomplete
	Payload int // size of the plaintext, in bytes
}

// RecordSize returns the size of the whole record in bytes.
func (h Header) RecordSize() int { return h.Length + h.Payload + tagSize }

// ParseHeader reads the header at the start of b. It returns the zero Header if b ends before
// the header does.
func ParseHeader(b []byte) (Header, error) {
	var length int
	var size uint64
	switch {
	case len(b) > 0 && b[0] != formShort && b[0] != formLong:
		return Header{}, fmt.Errorf("%w: first byte is %#02x", ErrInvalid, b[0])
	case len(b) >= shortHeader && b[0] == formShort:
		length = shortHeader
		size = uint64(b[1])
	case len(b) >= longHeader:
		length = longHeader
		size = binary.BigEndian.Uint64(b[1:])
	default:
		return Header{}, nil
	}
	switch {
	case size > MaxPayload+tagSize:
		return Header{}, fmt.Errorf("%w: %d bytes, limit %d", ErrTooLarge, size, MaxPayload+tagSize)
	case size <= tagSize:
		return Header{}, fmt.Errorf("%w: no payload", ErrInvalid)
	case length == longHeader && size <= math.MaxUint8:
		return Header{}, fmt.Errorf("%w: long header used for a record of only %d bytes", ErrInvalid, size)
	}
	return Header{Length: length, Payload: int(size) - tagSize}, nil
}

// appendHeader appends the header of a record with a payload of that many bytes.
func appendHeader(dst []byte, payload int) []byte {
	size := payload + tagSize
	if size <= math.MaxUint8 {
		return append(dst, formShort, byte(size))
	}
	return binary.BigEndian.AppendUint64(append(dst, formLong), uint64(size))
}
