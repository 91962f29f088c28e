package pieces

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"io"
	"math/bits"

	"github.com/restic/chunker"
)

// Both ends must find the same boundaries, so these constants and minChunkLog2 are part of the
// protocol.
const (
	// polynomial is the irreducible polynomial for Rabin fingerprints.
	polynomial = chunker.Pol(0x3beded38c4b69b)
	// maxDeltaChunks is the maximum number of chunks in a file.
	maxDeltaChunks = 1 << maxChunksBits
	// minChunkBits is the base-2 logarithm of the minimum chunk size for any file.
	minChunkBits  = 9
	maxChunksBits = 16
	// chunkSizeRatio is the ratio of the maximum chunk size to the minimum.
	chunkSizeRatio = 16
)

// blockSize is how many bytes are read at a time.
const blockSize = 64 << 10

// A deltaChunk is a part of a file.
type deltaChunk struct {
	Size   uint32
	Digest uint64 // the first bytes of its SHA-256
}

// minChunkLog2 returns the base-2 logarithm of the minimum chunk size for a file of the given size.
// The average chunk is three times as large. Small chunks make the list long, and large ones make
// each change expensive, so the chunk size grows with the square root of the file size: on average,
// it is 1.5 KiB for files of up to 8 MiB, 3 KiB for 16 MiB, and 48 KiB for 1 GiB.
func minChunkLog2(size int64) int {
	sizeBits := bits.Len64(uint64(size - 1))
	return max(minChunkBits, sizeBits/2-2, sizeBits-maxChunksBits)
}

// cutChunks reads r until EOF and returns its chunks, up to maxDeltaChunks. size must be positive, and is the
// size of the new version even if r is the old one.
func cutChunks(ctx context.Context, r io.Reader, size int64) ([]deltaChunk, error) {
	least := minChunkLog2(size)
	cutter := chunker.NewBase(polynomial, chunker.WithBaseAverageBits(least+1), chunker.WithBaseBoundaries(1<<least, chunkSizeRatio<<least))
	var chunks []deltaChunk
	var filled int
	sum := sha256.New()
	digest := make([]byte, 0, sha256.Size)
	endChunk := func() {
		chunks = append(chunks, deltaChunk{uint32(filled), binary.BigEndian.Uint64(sum.Sum(digest))})
		filled = 0
		sum.Reset()
	}
	block := make([]byte, blockSize)
	for ctx.Err() == nil {
		n, err := r.Read(block)
		for rest := block[:n]; len(rest) > 0; {
			end := cutter.NextSplitPoint(rest)
			part := rest
			if end >= 0 {
				part = rest[:end]
			}
			_, _ = sum.Write(part) // never fails
			filled += len(part)
			rest = rest[len(part):]
			if end >= 0 {
				endChunk()
			}
			if len(chunks) == maxDeltaChunks {
				return chunks, nil
			}
		}
		if errors.Is(err, io.EOF) {
			if filled > 0 {
				endChunk()
			}
			return chunks, nil
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, context.Cause(ctx)
}

// A deltaMatch is a range of the new version that also occurs in the old one.
type deltaMatch struct {
	New, Old int64 // offsets
	Size     int64
}

// findMatches returns the ranges that two versions share, sorted by their offset in the new one.
func findMatches(newer, older []deltaChunk) []deltaMatch {
	offsets := make(map[deltaChunk]int64, len(older))
	var at int64
	for _, c := range older {
		offsets[c] = at
		at += int64(c.Size)
	}
	var matches []deltaMatch
	at = 0
	for _, c := range newer {
		old, found := offsets[c]
		last := len(matches) - 1
		switch {
		case !found:
		case last >= 0 && matches[last].continuesAt(at, old):
			matches[last].Size += int64(c.Size)
		default:
			matches = append(matches, deltaMatch{New: at, Old: old, Size: int64(c.Size)})
		}
		at += int64(c.Size)
	}
	return matches
}

func (m deltaMatch) continuesAt(newer, older int64) bool {
	return m.New+m.Size == newer && m.Old+m.Size == older
}
