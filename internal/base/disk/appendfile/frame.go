package appendfile

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
)

// FrameHeadSize is the number of bytes before a body.
const FrameHeadSize = 8

// ErrDamagedFrame means that a frame is incomplete or too large, or has a wrong checksum.
var ErrDamagedFrame = errors.New("truncated or corrupt frame")

// CRCTable is the CRC-32C table.
var CRCTable = crc32.MakeTable(crc32.Castagnoli)

// AppendFrame appends a frame to b. It calls fill to append the body.
func AppendFrame(b []byte, fill func([]byte) []byte) []byte {
	start := len(b)
	b = fill(append(b, make([]byte, FrameHeadSize)...))
	body := b[start+FrameHeadSize:]
	binary.BigEndian.PutUint32(b[start:], uint32(len(body)))
	binary.BigEndian.PutUint32(b[start+4:], crc32.Checksum(body, CRCTable))
	return b
}

// ParseFrame returns the body of the first frame in b, as a subslice of b. It reports whether the frame is intact.
func ParseFrame(b []byte) (body []byte, ok bool) {
	if len(b) < FrameHeadSize {
		return nil, false
	}
	size := binary.BigEndian.Uint32(b)
	if int64(size) > int64(len(b)-FrameHeadSize) {
		return nil, false
	}
	body = b[FrameHeadSize : FrameHeadSize+int(size)]
	return body, matches(b, body)
}

// ReadFrame reads the next body, of at most limit bytes, into buf, which it may replace. The error is io.EOF at the
// end, ErrDamagedFrame, or an error from r.
func ReadFrame(r io.Reader, buf []byte, limit uint32) ([]byte, error) {
	var head [FrameHeadSize]byte
	switch _, err := io.ReadFull(r, head[:]); {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return buf, ErrDamagedFrame
	case err != nil:
		return buf, err
	}
	size := binary.BigEndian.Uint32(head[:])
	if size > limit {
		return buf, ErrDamagedFrame
	}
	if uint32(cap(buf)) < size {
		buf = make([]byte, size)
	}
	buf = buf[:size]
	_, err := io.ReadFull(r, buf)
	isCorrupt := err == nil && !matches(head[:], buf)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || isCorrupt {
		return buf, ErrDamagedFrame
	}
	return buf, err
}

func matches(head, body []byte) bool {
	return crc32.Checksum(body, CRCTable) == binary.BigEndian.Uint32(head[4:])
}
