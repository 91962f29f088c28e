package block

import (
	"bytes"
	"cmp"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/klauspost/compress/zlib"
)

const (
	// level is the level of compression.
	level = 2
	// maxOverlap is about how many blocks may cover the same time before Seal separates nodes whose clocks differ. A
	// reader needs all blocks that cover a time.
	maxOverlap = 16
	// maxPeriods limits the parts into which Seal separates them, because small blocks compress badly.
	maxPeriods = 8
)

// A sealer has the memory for sealing a block.
type sealer struct {
	json       []byte
	compressed bytes.Buffer
	deflater   *zlib.Writer
	words      wordSet
}

// sealers lets the garbage collector free that memory in a quiet log.
var sealers = sync.Pool{New: func() any {
	deflater, _ := zlib.NewWriterLevel(nil, level) // The level is valid.
	return &sealer{deflater: deflater}
}}

// Seal returns sealed blocks of about Size with the records, which are of one kind. It reorders them.
func Seal(records []*Record) (blocks []Block) {
	s := sealers.Get().(*sealer)
	defer sealers.Put(s)
	slices.SortFunc(records, func(a, b *Record) int { return a.Place.Compare(b.Place) })
	for _, period := range splitByPeriod(records) {
		for _, part := range splitBySize(period) {
			blocks = append(blocks, s.seal(part))
		}
	}
	return blocks
}

func (s *sealer) seal(records []*Record) Block {
	// The lines of one node are similar, and zlib only sees the last 32 KiB.
	slices.SortFunc(records, func(a, b *Record) int {
		if a.Source != b.Source {
			return cmp.Compare(a.Source, b.Source)
		}
		return a.Place.Compare(b.Place)
	})
	s.json = appendJSON(s.json[:0], records)
	s.compressed.Reset()
	s.deflater.Reset(&s.compressed)
	_, _ = s.deflater.Write(s.json) // Writing to a buffer cannot fail.
	_ = s.deflater.Close()
	data := s.compressed.Bytes()
	if len(data) >= len(s.json) {
		data = s.json
	}
	b := withData(records, len(s.json), bytes.Clone(data))
	b.Summaries = append(s.words.filtersOf(records), shapesOf(records))
	return b
}

// splitBySize splits records into equal parts.
func splitBySize(records []*Record) (parts [][]*Record) {
	left := SizeOf(records)
	for n := (left + Size/2) / Size; n > 1 && len(records) > 1; n-- {
		end, size := 0, 0
		for ; size < left/n && end < len(records)-1; end++ {
			size += records[end].Size()
		}
		parts = append(parts, records[:end])
		records = records[end:]
		left -= size
	}
	return append(parts, records)
}

// An interval is a time in µs, including both ends.
type interval struct{ from, to int64 }

// splitByPeriod splits sorted records where the times of their sources are much further apart than their arrivals.
func splitByPeriod(records []*Record) (parts [][]*Record) {
	if len(records) == 0 {
		return nil
	}
	arrivals := interval{math.MaxInt64, 0}
	for _, r := range records {
		arrivals = interval{min(arrivals.from, Micros(r.Received)), max(arrivals.to, Micros(r.Received))}
	}
	tolerance := maxOverlap * (arrivals.to - arrivals.from + 1000)
	if records[len(records)-1].Place.At-records[0].Place.At <= tolerance {
		return [][]*Record{records}
	}
	gaps := slices.DeleteFunc(gapsBetweenSources(records), func(gap interval) bool { return gap.to-gap.from <= tolerance })
	slices.SortFunc(gaps, func(a, b interval) int { return cmp.Compare(b.to-b.from, a.to-a.from) })
	gaps = gaps[:min(len(gaps), maxPeriods-1)]
	slices.SortFunc(gaps, compareStarts)
	for _, gap := range gaps {
		end := slices.IndexFunc(records, func(r *Record) bool { return r.Place.At >= gap.to })
		parts = append(parts, records[:end])
		records = records[end:]
	}
	return append(parts, records)
}

func compareStarts(a, b interval) int { return cmp.Compare(a.from, b.from) }

// gapsBetweenSources returns the times that are not between the first and the last record of any source.
func gapsBetweenSources(sorted []*Record) (gaps []interval) {
	sources := map[int64]interval{}
	for _, r := range sorted {
		sources[r.Source] = interval{cmp.Or(sources[r.Source].from, r.Place.At), r.Place.At}
	}
	covered := sorted[0].Place.At
	for _, each := range slices.SortedFunc(maps.Values(sources), compareStarts) {
		if each.from > covered {
			gaps = append(gaps, interval{covered, each.from})
		}
		covered = max(covered, each.to)
	}
	return gaps
}
