package backlog

import (
	"encoding/binary"
	"math"
)

// The framing of ZMTP: flags, a length of one or eight bytes, and the data.
const (
	flagMore    = 0x01
	flagLong    = 0x02
	shortHeader = 2
	longHeader  = 9
)

func headerSize(length int) int {
	if length <= math.MaxUint8 {
		return shortHeader
	}
	return longHeader
}

func appendHeader(dst []byte, length int, more bool) []byte {
	var flags byte
	if more {
		flags = flagMore
	}
	if length <= math.MaxUint8 {
		return append(dst, flags, byte(length))
	}
	return binary.BigEndian.AppendUint64(append(dst, flags|flagLong), uint64(length))
}

// encodedSize returns the size of frames with their headers.
func encodedSize(frames [][]byte) (size int) {
	for _, f := range frames {
		size += headerSize(len(f)) + len(f)
	}
	return size
}

// appendFrames encodes frames. more is true if further frames of the same message follow them.
func appendFrames(dst []byte, frames [][]byte, more bool) []byte {
	for i, f := range frames {
		dst = appendHeader(dst, len(f), more || i < len(frames)-1)
		dst = append(dst, f...)
	}
	return dst
}

// frameReader decodes frames that this package has encoded. They continue in body when rest is used up.
type frameReader struct{ rest, body []byte }

func (r *frameReader) take(n int) []byte {
	if len(r.rest) < n {
		r.rest = r.body
		r.body = nil
	}
	taken := r.rest[:n:n]
	r.rest = r.rest[n:]
	return taken
}

// message returns the frames of the next message, which refer to the encoded bytes.
func (r *frameReader) message() (frames [][]byte) {
	for {
		flags := r.take(1)[0]
		var length int
		if flags&flagLong == 0 {
			length = int(r.take(1)[0])
		} else {
			length = int(binary.BigEndian.Uint64(r.take(8)))
		}
		frames = append(frames, r.take(length))
		if flags&flagMore == 0 {
			return frames
		}
	}
}
