package filemq

import (
	"cmp"
	"slices"
)

// AddSpan merges s into spans, and returns the result. spans must be sorted, and must neither overlap
// nor touch. AddSpan may modify spans.
func AddSpan(spans []Span, s Span) []Span {
	if s.Start >= s.End {
		return spans
	}
	i, _ := slices.BinarySearchFunc(spans, s.Start, func(a Span, at int64) int { return cmp.Compare(a.End, at) })
	k := i
	for k < len(spans) && spans[k].Start <= s.End {
		s = Span{Start: min(s.Start, spans[k].Start), End: max(s.End, spans[k].End)}
		k++
	}
	return slices.Replace(spans, i, k, s)
}

// Within returns how many consecutive bytes, starting at offset off, are covered by spans. spans
// must be sorted, and must neither overlap nor touch.
func Within(spans []Span, off int64) int64 {
	i, _ := slices.BinarySearchFunc(spans, off, func(a Span, at int64) int { return cmp.Compare(a.End, at+1) })
	if i < len(spans) && spans[i].Start <= off {
		return spans[i].End - off
	}
	return 0
}
