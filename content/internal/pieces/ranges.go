package pieces

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
)

// If a piece is partly present, because an old version had parts of it or a connection ended within it, only
// its gaps are requested. The whole piece is then verified, if the digests are known.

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

// request returns the message that asks for what is missing of a piece, and records that. The
// caller must hold mu.
func (g *Get) request(r swarm.Request) *swarm.Msg {
	m := &swarm.Msg{Kind: swarm.Ask, Piece: uint32(r.Piece), Need: r.Need}
	s := g.sources[r.Source]
	if s == nil {
		return m
	}
	delete(s.gaps, r.Piece)
	gaps := g.gaps[r.Piece]
	if len(gaps) == 0 {
		return m
	}
	if s.gaps == nil {
		s.gaps = map[int][]deltaRange{}
	}
	s.gaps[r.Piece] = slices.Clone(gaps) // receivePiece modifies them
	m.Kind = swarm.Ranges
	m.Data = appendRanges(nil, gaps)
	return m
}

// handleRanges handles the request for parts of a piece.
func (g *uploader) handleRanges(m *swarm.Msg) bool {
	ranges, err := parseRanges(m.Data)
	return err == nil && g.handleAsk(pieceRange{piece: int(m.Piece), only: ranges}, m.Need)
}
