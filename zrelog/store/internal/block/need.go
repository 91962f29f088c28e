package block

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/zrelog/logsearch"
)

// Needs are what the filters of a block must contain for a search to find anything.
type Needs struct {
	Filters []int // the indexes in Block.Summaries of those that IsMetBy needs

	choices [][]entry // it must have one entry of each
}

// An entry is a hash in a filter, which is given by its index in Needs.Filters.
type entry struct {
	filter int
	hash   uint64
}

// NeedsOf returns the needs of a search.
func NeedsOf(search logsearch.Search) (needs Needs) {
	for _, phrase := range search.Phrases() {
		var before neighbors
		for n, term := range phrase {
			w := firstWord(term.Word)
			choices := choicesOf(&w, term.IsPrefix, &before)
			if n < 2 && startsWithAddress(phrase) {
				continue // The entry of its third part rules out more, and every further filter must be read.
			}
			for _, either := range choices {
				choice := []entry{needs.entry(&w, either[0]), needs.entry(&w, either[1])}
				for _, text := range search.Substitutes(string(term.Word)) {
					other := firstWord([]byte(text))
					choice = append(choice, needs.entry(&other, other.hash))
				}
				needs.choices = append(needs.choices, slices.Compact(choice))
			}
		}
	}
	return needs
}

// entry returns an entry in the filter of w.
func (n *Needs) entry(w *word, hash uint64) entry {
	if !slices.Contains(n.Filters, w.filter()) {
		n.Filters = append(n.Filters, w.filter())
	}
	return entry{slices.Index(n.Filters, w.filter()), hash}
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

// IsMetBy reports whether a block may have a match, given its summaries for n.Filters.
func (n *Needs) IsMetBy(summaries [][]byte) bool {
	isPossible := func(e entry) bool {
		filter, isIntact := withoutChecksum(summaries[e.filter])
		return !isIntact || len(filter) == 0 || bloom(filter).has(e.hash)
	}
	return !slices.ContainsFunc(n.choices, func(choice []entry) bool { return !slices.ContainsFunc(choice, isPossible) })
}
