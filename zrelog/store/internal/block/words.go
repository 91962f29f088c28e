package block

import (
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/zrelog/logsearch"
)

// A block's filters have an entry for each of these, in the fields of package logsearch:
//
//   - A word.
//   - A prefix of a word: every short one without digits, and that of digitPrefix bytes. Each further length would cost
//     an entry for every ID.
//   - Two adjacent words without digits, because the words of a phrase are often common.
//   - Three adjacent parts of an IPv4 or MAC address, because a block contains almost every single part.
//
// An entry is in the filter of its last word. Stored filters depend on these rules and on the hash function, which is FNV-1a.
const (
	maxPrefix   = 12
	digitPrefix = 6

	fnvOffset = 0xcbf29ce484222325
	fnvPrime  = 0x100000001b3
	// These distinguish the other entries from words.
	prefixSeed = 0x9e3779b97f4a7c15
	pairSeed   = 0xc2b2ae3d27d4eb4f
	tripleSeed = 0x165667b19e3779f9
)

// The classes of the bytes in words.
const (
	digit = 1 << iota
	hexLetter
	otherLetter
)

var classes = func() (all [256]uint8) {
	for c := range all {
		switch {
		case '0' <= c && c <= '9':
			all[c] = digit
		case 'a' <= c && c <= 'f':
			all[c] = hexLetter
		case logsearch.IsWordByte(byte(c)):
			all[c] = otherLetter
		}
	}
	return all
}()

// A word is a word of a field or a search.
type word struct {
	text    []byte
	hash    uint64
	classes uint8 // the classes that occur in text
}

// firstWord returns the word that text starts with.
func firstWord(text []byte) word {
	hash, seen, end := uint64(fnvOffset), uint8(0), 0
	for ; end < len(text) && classes[text[end]] != 0; end++ {
		hash = (hash ^ uint64(text[end])) * fnvPrime
		seen |= classes[text[end]]
	}
	return word{text[:end], hash, seen}
}

func (w *word) filter() int { return int(w.text[0] % filters) }

func (w *word) isAddressPart() bool {
	if len(w.text) == 3 {
		return w.classes == digit && w.text[0] <= '2'
	}
	return len(w.text) < 3 && w.classes&otherLetter == 0
}

// hasPrefixEntry reports whether a longer word has an entry for the prefix of that length and classes.
func hasPrefixEntry(length int, seen uint8) bool {
	return length == digitPrefix || length <= maxPrefix && seen&digit == 0
}

// prefixes calls see with the entry of each prefix of w, except for w itself.
func (w *word) prefixes(see func(entry uint64)) {
	hash, seen := uint64(fnvOffset), uint8(0)
	for i, c := range w.text[:min(len(w.text)-1, maxPrefix)] {
		hash = (hash ^ uint64(c)) * fnvPrime
		seen |= classes[c]
		if hasPrefixEntry(i+1, seen) && utf8.RuneStart(w.text[i+1]) {
			see(hash ^ prefixSeed)
		}
	}
}

// neighbors has the hashes of the previous words, as far as they can form an entry with the next one. Zero is none.
type neighbors struct{ letters, part, partBefore uint64 }

// advance returns the entries that end with w, or zero.
func (n *neighbors) advance(w *word) (pair, triple uint64) {
	before := *n
	*n = neighbors{}
	if w.classes&digit == 0 {
		n.letters = w.hash
		if before.letters != 0 {
			pair = before.letters*pairSeed + w.hash
		}
	}
	if w.isAddressPart() {
		n.part = w.hash
		n.partBefore = before.part
		if before.partBefore != 0 {
			triple = (before.partBefore*tripleSeed+before.part)*tripleSeed + w.hash
		}
	}
	return pair, triple
}
