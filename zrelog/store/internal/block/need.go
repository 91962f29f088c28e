package block

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/zrelog/logsearch"
)

// A Need is what one filter of a block must contain for a search to find anything.
type Need struct {
	Summary int // the index of the filter in Block.Summaries

	choices [][2]uint64 // it must have one entry of each
}

// NeedsOf returns the needs of a search, each for another filter.
func NeedsOf(search logsearch.Search) (needs []Need) {
	for _, phrase := range search.Phrases() {
		var before neighbors
		for n, term := range phrase {
			w := firstWord(term.Word)
			choices := choicesOf(&w, term.IsPrefix, &before)
			if n < 2 && startsWithAddress(phrase) {
				continue // The entry of its third part rules out more, and every further filter must be read.
			}
			i := slices.IndexFunc(needs, func(n Need) bool { return n.Summary == w.filter() })
			if i >= 0 {
				needs[i].choices = append(needs[i].choices, choices...)
			} else if len(choices) > 0 {
				needs = append(needs, Need{w.filter(), choices})
			}
		}
	}
	return needs
}

func startsWithAddress(phrase []logsearch.Term) bool {
	const parts = 3
	return len(phrase) >= parts && !slices.ContainsFunc(phrase[:parts], func(term logsearch.Term) bool {
		w := firstWord(term.Word)
		return term.IsPrefix || !w.isAddressPart()
	})
}

func choicesOf(w *word, isPrefix bool, before *neighbors) (choices [][2]uint64) {
	require := func(entry uint64) {
		if entry != 0 {
			choices = append(choices, [2]uint64{entry, entry})
		}
	}
	if isPrefix {
		*before = neighbors{}
		if hasPrefixEntry(len(w.text), w.classes) {
			choices = append(choices, [2]uint64{w.hash, w.hash ^ prefixSeed})
		}
	} else {
		pair, triple := before.advance(w)
		require(pair)
		require(triple)
		require(w.hash)
	}
	w.prefixes(require)
	return choices
}

// IsMetBy reports whether a block with that summary may have a match.
func (n *Need) IsMetBy(summary []byte) bool {
	filter, isIntact := withoutChecksum(summary)
	if !isIntact || len(filter) == 0 {
		return true
	}
	for _, either := range n.choices {
		if !bloom(filter).has(either[0]) && !bloom(filter).has(either[1]) {
			return false
		}
	}
	return true
}
