package block

import (
	"math/rand/v2"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/logsearch"
)

// A block's filter has an entry for each of these, in the fields of package logsearch:
//
//   - A word.
//   - A prefix of a word: every short one without digits, and that of digitPrefix bytes. Each further length would cost
//     an entry for every ID.
//   - Two adjacent words without digits, because the words of a phrase are often common.
//   - Three adjacent parts of an IPv4 or MAC address, because a block contains almost every single part.
//
// Stored filters depend on these rules and on the hash function, which is FNV-1a.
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

// A wordSet collects the entries of a filter, in a hash table with open addressing. A map takes three times as long.
type wordSet struct {
	slots   []uint64 // zero is free
	entries []uint64
	salt    uint64 // keeps a node from choosing words that collide
	fields  logsearch.Fields
}

// filterOf returns the Words of a block.
func (s *wordSet) filterOf(records []*Record) []byte {
	s.entries = s.entries[:0]
	s.resize(1 << 15)
	for _, r := range records {
		s.fields.Set(r.Content)
		for field := range s.fields.All() {
			s.addField(field)
		}
	}
	return withChecksum(newBloom(s.entries))
}

func (s *wordSet) addField(text []byte) {
	var before neighbors
	for at := 0; at < len(text); at++ {
		if classes[text[at]] == 0 {
			continue
		}
		w := firstWord(text[at:])
		at += len(w.text)
		if s.add(w.hash) {
			w.prefixes(func(entry uint64) { s.add(entry) })
		}
		pair, triple := before.advance(&w)
		if pair != 0 {
			s.add(pair)
		}
		if triple != 0 {
			s.add(triple)
		}
	}
}

// add reports whether the entry is new.
func (s *wordSet) add(entry uint64) bool {
	if s.slots[s.home(entry)] == entry && entry != 0 {
		return false
	}
	return s.insert(entry)
}

func (s *wordSet) home(entry uint64) int { return int(entry*s.salt>>33) & (len(s.slots) - 1) }

func (s *wordSet) insert(entry uint64) bool {
	i := s.home(entry)
	for ; s.slots[i] != 0; i = (i + 1) & (len(s.slots) - 1) {
		if s.slots[i] == entry {
			return false
		}
	}
	s.slots[i] = entry
	s.entries = append(s.entries, entry)
	if len(s.entries) > len(s.slots)*5/8 {
		s.resize(2 * len(s.slots))
	}
	return true
}

// resize rebuilds the table with at least that many slots.
func (s *wordSet) resize(slots int) {
	if len(s.slots) < slots {
		s.slots = make([]uint64, slots)
	}
	clear(s.slots)
	s.salt = rand.Uint64() | 1
	entries := s.entries
	s.entries = entries[:0]
	for _, entry := range entries {
		s.insert(entry)
	}
}

// A Need is what the filter of a block must contain for a search to find anything: one of each two entries.
type Need [][2]uint64

// NeedOf returns the Need of a search.
func NeedOf(search logsearch.Search) (need Need) {
	require := func(entry uint64) {
		if entry != 0 {
			need = append(need, [2]uint64{entry, entry})
		}
	}
	for _, phrase := range search.Phrases() {
		var before neighbors
		for _, term := range phrase {
			w := firstWord(term.Word)
			if !term.IsPrefix {
				pair, triple := before.advance(&w)
				require(pair)
				require(triple)
				require(w.hash)
			} else {
				before = neighbors{}
				if hasPrefixEntry(len(w.text), w.classes) {
					need = append(need, [2]uint64{w.hash, w.hash ^ prefixSeed})
				}
			}
			w.prefixes(require)
		}
	}
	return need
}

// IsMetBy reports whether a block with these Words may have a match.
func (n Need) IsMetBy(words []byte) bool {
	filter, isIntact := withoutChecksum(words)
	if !isIntact || len(filter) == 0 {
		return true
	}
	for _, either := range n {
		if !bloom(filter).has(either[0]) && !bloom(filter).has(either[1]) {
			return false
		}
	}
	return true
}
