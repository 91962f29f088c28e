package pieces

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"testing"
	"testing/iotest"
)

func TestMatchesMergeOnlyIfBothVersionsAreContiguous(t *testing.T) {
	a, b, c := deltaChunk{10, 1}, deltaChunk{20, 2}, deltaChunk{30, 3}
	for name, test := range map[string]struct {
		newer, older []deltaChunk
		want         []deltaMatch
	}{
		"unchanged":               {[]deltaChunk{a, b, c}, []deltaChunk{a, b, c}, []deltaMatch{{0, 0, 60}}},
		"removed between":         {[]deltaChunk{a, c}, []deltaChunk{a, b, c}, []deltaMatch{{0, 0, 10}, {10, 30, 30}}},
		"inserted between":        {[]deltaChunk{a, b, c}, []deltaChunk{a, c}, []deltaMatch{{0, 0, 10}, {30, 10, 30}}},
		"swapped":                 {[]deltaChunk{b, c, a}, []deltaChunk{a, b, c}, []deltaMatch{{0, 10, 50}, {50, 0, 10}}},
		"same digest, other size": {[]deltaChunk{{11, 1}, b}, []deltaChunk{a, b}, []deltaMatch{{11, 10, 20}}},
		"nothing in common":       {[]deltaChunk{a}, []deltaChunk{b}, nil},
	} {
		if got := findMatches(test.newer, test.older); !slices.Equal(got, test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}

// Both ends must compute the same sizes, so these values are part of the protocol.
func TestChunkSizesGrowWithTheFile(t *testing.T) {
	for size, want := range map[int64]int{
		1: 9, 1 << 23: 9, 1<<23 + 1: 10, 1 << 25: 10, 1<<25 + 1: 11, 1 << 27: 11, 1<<27 + 1: 12, 1<<28 + 1: 13, 1 << 38: 22,
	} {
		if got := minChunkLog2(size); got != want {
			t.Errorf("%d bytes: chunks of 2^%d, want 2^%d", size, got, want)
		}
	}
}

func TestCutCoversItsInputAndStopsAtErrors(t *testing.T) {
	for _, size := range []int{0, 1, 513, blockSize, blockSize + 1} {
		chunks, err := cutChunks(t.Context(), iotest.DataErrReader(bytes.NewReader(noise(size))), 1000)
		total := 0
		for _, c := range chunks {
			total += int(c.Size)
		}
		if err != nil || total != size || slices.ContainsFunc(chunks, func(c deltaChunk) bool { return c.Size == 0 }) {
			t.Errorf("%d bytes: %d chunks of %d bytes in total, %v", size, len(chunks), total, err)
		}
	}
	broken := errors.New("broken")
	if _, err := cutChunks(t.Context(), io.MultiReader(bytes.NewReader(noise(5000)), iotest.ErrReader(broken)), 5000); !errors.Is(err, broken) {
		t.Errorf("with a failing reader: %v", err)
	}
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(broken)
	if _, err := cutChunks(ctx, bytes.NewReader(noise(5000)), 5000); !errors.Is(err, broken) {
		t.Errorf("with a canceled context: %v", err)
	}
}

// The old version may be far larger than the new one, whose size determines that of the chunks.
// Zeros are cut at the smallest size.
func TestCutStopsAtMaxChunks(t *testing.T) {
	if got := len(cut(t, make([]byte, (maxDeltaChunks+3)<<minChunkBits), 1)); got != maxDeltaChunks {
		t.Errorf("%d chunks, want %d", got, maxDeltaChunks)
	}
}

func TestParseChunksEnforcesItsLimits(t *testing.T) {
	const largest = 16 * 512
	list := func(chunks ...deltaChunk) []byte { return appendChunks(nil, chunks) }
	for name, test := range map[string]struct {
		wire []byte
		size int64
		want int // number of chunks, or 0 for an error
	}{
		"exact":           {list(deltaChunk{600, 1}, deltaChunk{1, 2}), 601, 2},
		"too short":       {list(deltaChunk{600, 1}), 601, 0},
		"too long":        {list(deltaChunk{600, 1}), 599, 0},
		"empty chunk":     {list(deltaChunk{600, 1}, deltaChunk{0, 2}), 600, 0},
		"largest chunk":   {list(deltaChunk{largest, 1}), largest, 1},
		"oversized chunk": {list(deltaChunk{largest + 1, 1}), largest + 1, 0},
		"cut digest":      {list(deltaChunk{1, 1})[:digestBytes], 1, 0},
		"endless varint":  {bytes.Repeat([]byte{0xff}, 20), 1, 0},
		"most chunks":     {bytes.Repeat(list(deltaChunk{1, 1}), maxDeltaChunks), maxDeltaChunks, maxDeltaChunks},
		"too many chunks": {bytes.Repeat(list(deltaChunk{1, 1}), maxDeltaChunks+1), maxDeltaChunks + 1, 0},
	} {
		chunks, err := parseChunks(test.wire, test.size)
		if len(chunks) != test.want || errors.Is(err, errChunks) != (test.want == 0) {
			t.Errorf("%s: %d chunks, %v; want %d", name, len(chunks), err, test.want)
		}
		if err == nil && !bytes.Equal(list(chunks...), test.wire) {
			t.Errorf("%s: the chunks have changed", name)
		}
	}
}

func TestParseRangesEnforcesItsLimits(t *testing.T) {
	adjacent := func(n int64) (ranges []deltaRange) {
		for i := range n {
			ranges = append(ranges, deltaRange{i, i + 1})
		}
		return ranges
	}
	for name, test := range map[string]struct {
		ranges []deltaRange
		valid  bool
	}{
		"none":        {nil, false},
		"most":        {adjacent(256), true},
		"too many":    {adjacent(257), false},
		"with a gap":  {[]deltaRange{{3, 5}, {1 << 20, 1<<32 - 1}}, true},
		"overlapping": {[]deltaRange{{0, 5}, {4, 9}}, false},
		"empty":       {[]deltaRange{{5, 5}}, false},
		"reversed":    {[]deltaRange{{5, 4}}, false},
	} {
		got, err := parseRanges(appendRanges(nil, test.ranges))
		if errors.Is(err, errRanges) == test.valid || slices.Equal(got, test.ranges) != (test.valid || test.ranges == nil) {
			t.Errorf("%s: got %v, %v", name, got, err)
		}
	}
	if _, err := parseRanges(append(appendRanges(nil, adjacent(1)), 0)); !errors.Is(err, errRanges) {
		t.Errorf("with a trailing byte: %v", err)
	}
}
