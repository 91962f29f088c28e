package pieces

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
)

// If a piece is partly present, only its gaps are requested. The whole piece is then
// verified, if the digests are known.

// gapsOf returns the ranges within the n bytes at off that have does not cover. If there are too
// many, the last range extends over all remaining ones.
func gapsOf(have []filemq.Span, off, n int64) (gaps []deltaRange) {
	first, _ := slices.BinarySearchFunc(have, off+1, func(s filemq.Span, at int64) int { return cmp.Compare(s.End, at) })
	var at int64
	for _, s := range have[first:] {
		if s.Start >= off+n || len(gaps) == maxDeltaRanges-1 {
			break
		}
		if s.Start > off+at {
			gaps = append(gaps, deltaRange{Start: at, End: s.Start - off})
		}
		at = s.End - off
	}
	if at < n {
		gaps = append(gaps, deltaRange{Start: at, End: n})
	}
	return gaps
}

// bytesIn returns the size of all ranges.
func bytesIn(ranges []deltaRange) (n int64) {
	for _, r := range ranges {
		n += r.End - r.Start
	}
	return n
}

// rangesFrom returns the parts of ranges at or after an offset, without modifying ranges.
func rangesFrom(ranges []deltaRange, from int64) (left []deltaRange) {
	for _, r := range ranges {
		if r.End > from {
			left = append(left, deltaRange{Start: max(r.Start, from), End: r.End})
		}
	}
	return left
}

// request returns the message that asks for what is missing of a piece, and records that. The
// caller must hold mu.
func (g *Get) request(r swarm.Request) *swarm.Msg {
	m := &swarm.Msg{Kind: swarm.Ask, Piece: uint32(r.Piece), Need: r.Need}
	s := g.sources[r.Source]
	if s == nil {
		return m
	}
	delete(s.gaps, r.Piece)
	gaps := rangesFrom(g.gaps[r.Piece], g.partialBytes[r.Piece])
	if len(gaps) == 0 {
		m.Offset = g.resumeOffset(r)
		return m
	}
	if s.gaps == nil {
		s.gaps = map[int][]deltaRange{}
	}
	s.gaps[r.Piece] = gaps
	m.Kind = swarm.Ranges
	m.Data = appendRanges(nil, gaps)
	return m
}

// receiveRange handles a part of a piece whose gaps were requested.
func (s *source) receiveRange(m *swarm.Msg) error {
	next := &s.awaited[0]
	end := next.Start + int64(len(m.Data))
	if int(m.Piece) != s.piece || int64(m.Offset) != next.Start || end > next.End {
		return errMessages
	}
	if !s.store(m) {
		return nil
	}
	next.Start = end
	s.at = end
	if end == next.End {
		s.awaited = s.awaited[1:]
	}
	if len(s.awaited) > 0 {
		return nil
	}
	s.at = 0
	g := s.g
	if g.isIntact(s.sum, s.sums, s.piece) {
		g.arrived(s, s.piece)
	} else {
		g.discardPartial(s, s.piece)
	}
	return nil
}

// handleRanges handles the request for parts of a piece.
func (g *uploader) handleRanges(m *swarm.Msg) bool {
	ranges, err := parseRanges(m.Data)
	return err == nil && g.handleAsk(pieceRange{piece: int(m.Piece), only: ranges}, m.Need)
}
