// Package delta finds the parts of a file that an older version has too. Both versions are cut
// into chunks at places that their content decides, so the chunks stay the same when bytes are
// inserted or removed before them.
//
// Equal chunks are only a hint, because their digests are short. The caller verifies the result.
package delta

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"io"
	"math/bits"

	"github.com/restic/chunker"
)

// Both ends must cut alike, so these constants and leastChunk belong to the protocol.
const (
	// polynomial is an irreducible one, for Rabin fingerprints.
	polynomial = chunker.Pol(0x3beded38c4b69b)
	// MaxChunks is the most chunks of a file.
	MaxChunks = 1 << maxChunksBits
	// minChunkBits is the logarithm of the least size of a chunk in any file.
	minChunkBits  = 9
	maxChunksBits = 16
	// spread is how many times larger than the least size a chunk may be.
	spread = 16
)

// blockSize is how many bytes are read at a time.
const blockSize = 64 << 10

// A Chunk is a part of a file.
type Chunk struct {
	Size   uint32
	Digest uint64 // the first bytes of its SHA-256
}

// leastChunk returns the logarithm of the least size of a chunk in a file of that size. The average
// is three times as large. Small chunks make the list long, and large ones make each change
// costly, so they grow with the square root of the size.
func leastChunk(size int64) int {
	sizeBits := bits.Len64(uint64(size - 1))
	return max(minChunkBits, sizeBits/2-2, sizeBits-maxChunksBits)
}

// Cut reads r to its end and returns its chunks, up to MaxChunks. size is that of the new version,
// also if r is the old one, and must be positive.
func Cut(ctx context.Context, r io.Reader, size int64) ([]Chunk, error) {
	least := leastChunk(size)
	cutter := chunker.NewBase(polynomial, chunker.WithBaseAverageBits(least+1), chunker.WithBaseBoundaries(1<<least, spread<<least))
	var chunks []Chunk
	var filled int
	sum := sha256.New()
	digest := make([]byte, 0, sha256.Size)
	endChunk := func() {
		chunks = append(chunks, Chunk{uint32(filled), binary.BigEndian.Uint64(sum.Sum(digest))})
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
			if len(chunks) == MaxChunks {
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

// A Match is a range of the new version that the old one has too.
type Match struct {
	New, Old int64 // offsets
	Size     int64
}

// Matches compares the chunks of two versions. The result is in the order of the new one.
func Matches(newer, older []Chunk) []Match {
	offsets := make(map[Chunk]int64, len(older))
	var at int64
	for _, c := range older {
		offsets[c] = at
		at += int64(c.Size)
	}
	var matches []Match
	at = 0
	for _, c := range newer {
		old, found := offsets[c]
		last := len(matches) - 1
		switch {
		case !found:
		case last >= 0 && matches[last].continuesAt(at, old):
			matches[last].Size += int64(c.Size)
		default:
			matches = append(matches, Match{New: at, Old: old, Size: int64(c.Size)})
		}
		at += int64(c.Size)
	}
	return matches
}

func (m Match) continuesAt(newer, older int64) bool {
	return m.New+m.Size == newer && m.Old+m.Size == older
}
