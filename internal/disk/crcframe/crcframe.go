// Package crcframe encodes the records of files that a crash may cut off. A frame has big-endian
// numbers:
//
//	length of the body:4, CRC-32C of the body:4, body
//
// The caller decides what happens after a damaged frame.
package crcframe

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
)

// HeadSize is the number of bytes before a body.
const HeadSize = 8

// ErrDamaged means that a frame is incomplete or too large, or has a wrong checksum.
var ErrDamaged = errors.New("truncated or corrupt frame")

// Table is the CRC-32C table.
var Table = crc32.MakeTable(crc32.Castagnoli)

// Append appends a frame to b. It calls fill to append the body.
func Append(b []byte, fill func([]byte) []byte) []byte {
	start := len(b)
	b = fill(append(b, make([]byte, HeadSize)...))
	body := b[start+HeadSize:]
	binary.BigEndian.PutUint32(b[start:], uint32(len(body)))
	binary.BigEndian.PutUint32(b[start+4:], crc32.Checksum(body, Table))
	return b
}

// Parse returns the body of the first frame in b, as a subslice of b. It reports whether the frame is intact.
func Parse(b []byte) (body []byte, ok bool) {
	if len(b) < HeadSize {
		return nil, false
	}
	size := binary.BigEndian.Uint32(b)
	if int64(size) > int64(len(b)-HeadSize) {
		return nil, false
	}
	body = b[HeadSize : HeadSize+int(size)]
	return body, matches(b, body)
}

// Read reads the next body, of at most limit bytes, into buf, which it may replace. The error is io.EOF at the
// end, ErrDamaged, or an error from r.
func Read(r io.Reader, buf []byte, limit uint32) ([]byte, error) {
	var head [HeadSize]byte
	switch _, err := io.ReadFull(r, head[:]); {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return buf, ErrDamaged
	case err != nil:
		return buf, err
	}
	size := binary.BigEndian.Uint32(head[:])
	if size > limit {
		return buf, ErrDamaged
	}
	if uint32(cap(buf)) < size {
		buf = make([]byte, size)
	}
	buf = buf[:size]
	_, err := io.ReadFull(r, buf)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || err == nil && !matches(head[:], buf) {
		return buf, ErrDamaged
	}
	return buf, err
}

func matches(head, body []byte) bool {
	return crc32.Checksum(body, Table) == binary.BigEndian.Uint32(head[4:])
}
