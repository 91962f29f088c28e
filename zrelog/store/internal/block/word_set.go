package block

import (
	"math/rand/v2"

	"github.com/zyremesh/go-zyre/internal/zrelog/logsearch"
)

// A wordSet collects the entries of a block's filters. It finds duplicates with a hash table of its own, because it
// looks up every word of the log.
type wordSet struct {
	entries [filters][]uint64
	slots   []uint64 // with open addressing; zero is free
	used    int
	salt    uint64 // keeps a node from choosing words that collide
	fields  logsearch.Fields
}

// filtersOf returns the filters of a block.
func (s *wordSet) filtersOf(records []*Record) (all [][]byte) {
	for filter := range s.entries {
		s.entries[filter] = s.entries[filter][:0]
	}
	s.used = 0
	s.rebuild(1 << 15)
	for _, r := range records {
		s.fields.Set(r.Content)
		for field := range s.fields.Texts() {
			s.addField(field)
		}
	}
	for _, entries := range s.entries {
		all = append(all, withChecksum(newBloom(entries)))
	}
	return all
}

func (s *wordSet) addField(text []byte) {
	var before neighbors
	for at := 0; at < len(text); at++ {
		if classes[text[at]] == 0 {
			continue
		}
		w := firstWord(text[at:])
		at += len(w.text)
		filter := w.filter()
		if !s.hasAtHome(w.hash) && s.add(filter, w.hash) {
			w.prefixes(func(entry uint64) { s.add(filter, entry) })
		}
		pair, triple := before.advance(&w)
		if pair != 0 && !s.hasAtHome(pair) {
			s.add(filter, pair)
		}
		if triple != 0 {
			s.add(filter, triple)
		}
	}
}

// hasAtHome finds most entries that are repeated. Unlike add, it is inlined.
func (s *wordSet) hasAtHome(entry uint64) bool { return s.slots[s.home(entry)] == entry && entry != 0 }

func (s *wordSet) home(entry uint64) int { return int(entry*s.salt>>33) & (len(s.slots) - 1) }

// add reports whether the entry is new.
func (s *wordSet) add(filter int, entry uint64) bool {
	if !s.insert(entry) {
		return false
	}
	s.entries[filter] = append(s.entries[filter], entry)
	s.used++
	if s.used > len(s.slots)*5/8 {
		s.rebuild(2 * len(s.slots))
	}
	return true
}

func (s *wordSet) insert(entry uint64) (isNew bool) {
	i := s.home(entry)
	for ; s.slots[i] != 0; i = (i + 1) & (len(s.slots) - 1) {
		if s.slots[i] == entry {
			return false
		}
	}
	s.slots[i] = entry
	return true
}

// rebuild fills a table of at least that many slots with the entries.
func (s *wordSet) rebuild(slots int) {
	if len(s.slots) < slots {
		s.slots = make([]uint64, slots)
	}
	clear(s.slots)
	s.salt = rand.Uint64() | 1
	for _, entries := range s.entries {
		for _, entry := range entries {
			s.insert(entry)
		}
	}
}
