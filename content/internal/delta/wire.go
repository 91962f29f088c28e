package delta

import (
	"encoding/binary"
	"errors"
)

var (
	errChunks = errors.New("delta: the chunk list does not match the file")
	errRanges = errors.New("delta: malformed range list")
)

// digestBytes is the size of the digest of a chunk.
const digestBytes = 8

// AppendChunks appends a list of chunks: for each, its size as a varint, and its digest.
func AppendChunks(dst []byte, chunks []Chunk) []byte {
	for _, c := range chunks {
		dst = binary.AppendUvarint(dst, uint64(c.Size))
		dst = binary.BigEndian.AppendUint64(dst, c.Digest)
	}
	return dst
}

// ParseChunks parses the chunk list of a file with the given size. The chunks must cover the file
// exactly.
func ParseChunks(b []byte, size int64) ([]Chunk, error) {
	largest := uint64(chunkSizeRatio) << minChunkLog2(size)
	var chunks []Chunk
	for len(b) > 0 {
		n, used := binary.Uvarint(b)
		if used <= 0 || len(b) < used+digestBytes || n == 0 || n > largest || len(chunks) == MaxChunks {
			return nil, errChunks
		}
		chunks = append(chunks, Chunk{uint32(n), binary.BigEndian.Uint64(b[used:])})
		size -= int64(n)
		b = b[used+digestBytes:]
	}
	if size != 0 {
		return nil, errChunks
	}
	return chunks, nil
}

// MaxRanges is the maximum number of ranges in one request.
const MaxRanges = 256

// rangeBytes is the size of a Range in a message.
const rangeBytes = 8

// A Range is a part of a piece, from Start up to but not including End.
type Range struct{ Start, End int64 }

// AppendRanges appends a list of ranges, each encoded as two four-byte offsets.
func AppendRanges(dst []byte, ranges []Range) []byte {
	for _, r := range ranges {
		dst = binary.BigEndian.AppendUint32(dst, uint32(r.Start))
		dst = binary.BigEndian.AppendUint32(dst, uint32(r.End))
	}
	return dst
}

// ParseRanges parses 1 to MaxRanges ranges, which must be in ascending order and must not overlap.
func ParseRanges(b []byte) ([]Range, error) {
	if len(b) == 0 || len(b)%rangeBytes != 0 || len(b) > MaxRanges*rangeBytes {
		return nil, errRanges
	}
	var ranges []Range
	var end int64
	for ; len(b) > 0; b = b[rangeBytes:] {
		r := Range{int64(binary.BigEndian.Uint32(b)), int64(binary.BigEndian.Uint32(b[4:]))}
		if r.Start < end || r.End <= r.Start {
			return nil, errRanges
		}
		ranges = append(ranges, r)
		end = r.End
	}
	return ranges, nil
}
