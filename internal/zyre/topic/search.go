package topic

import (
	"strings"
	"time"
)

// Matching is counted in the steps of a Tree, because its cost depends on the filters as much as on the
// number of topics.
const (
	stepTime = 60 * time.Nanosecond // the CPU time of one step
	// sliceSteps is how much one Tick searches. The node is blocked for that long.
	sliceSteps = 8000
	// filterSteps and foundSteps are the costs of adding a filter to a tree, and of listing a value.
	filterSteps = 16
	foundSteps  = 5
	// skipsPerStep is how many topics can be rejected by their prefix in the time of one step.
	skipsPerStep = 8
	// maxSiftSteps limits the matching of what was held for a member until it sent its filters. It suffices
	// for MaxRetained topics and ordinary filters.
	maxSiftSteps = 1 << 20
)

// A search finds the values that match any of a list of valid, distinct filters. It runs in slices, between
// which the store may change. It finds all values that stay in the store, and may find some twice.
type search struct {
	filters   []string // those that have not been looked at yet
	wildcards Tree
	prefix    string   // with which all topics begin that match wildcards
	skipped   int      // topics without that prefix
	next      int      // in store.list
	moved     []string // topics that have moved to an index below next without having been examined
	steps     int      // without those of wildcards
}

func (s *search) stepsTaken() int { return s.steps + s.wildcards.steps + s.skipped/skipsPerStep }

// run calls found with the next values, until it has taken about limit steps. It reports whether the search
// is complete.
func (s *search) run(values *store, limit int, found func(*Message)) (isDone bool) {
	for before := s.stepsTaken(); s.stepsTaken()-before < limit; {
		switch {
		case len(s.filters) > 0:
			s.addFilter(values, s.filters[0], found)
			s.filters = s.filters[1:]
		case len(s.moved) > 0:
			s.steps++
			if m := values.get(s.moved[0]); m != nil {
				s.examine(m, found)
			}
			s.moved = s.moved[1:]
		case s.wildcards.isEmpty() || s.next >= len(values.list):
			return true
		default:
			s.examine(&values.list[s.next], found)
			s.next++
		}
	}
	return false
}

func (s *search) addFilter(values *store, filter string, found func(*Message)) {
	s.steps += filterSteps + len(filter)/bytesPerStep
	if i := strings.IndexAny(filter, anyLevel+anyRest); i >= 0 {
		s.shortenPrefix(strings.TrimSuffix(filter[:i], separator)) // a/# matches a
		s.wildcards.Add(filter, struct{}{})
	} else if m := values.get(filter); m != nil {
		found(m)
	}
}

// shortenPrefix makes prefix fit another filter, which has not been added to wildcards yet.
func (s *search) shortenPrefix(literal string) {
	if s.wildcards.isEmpty() {
		s.prefix = literal
	}
	size := 0
	for size < min(len(s.prefix), len(literal)) && s.prefix[size] == literal[size] {
		size++
	}
	s.prefix = s.prefix[:size]
}

func (s *search) examine(m *Message, found func(*Message)) {
	if !strings.HasPrefix(m.Topic, s.prefix) {
		s.skipped++
	} else if len(s.wildcards.Match(nil, m.Topic)) > 0 {
		s.steps += foundSteps
		found(m)
	}
}

// beforeRemoval keeps the search from missing the last value, which is about to replace the one at index i.
func (s *search) beforeRemoval(values *store, i int) {
	last := len(values.list) - 1
	switch {
	case i >= s.next || last < s.next:
	case len(s.moved) < len(values.list):
		s.moved = append(s.moved, values.list[last].Topic)
	default: // starting again is less work
		s.moved = nil
		s.next = 0
	}
}

// sieve returns a function that reports whether a topic may match any of the filters. After maxSiftSteps,
// it accepts every topic. The subscriber matches what it gets anyway.
func sieve(filters []string) func(topic string) bool {
	var tree Tree
	var last string
	var mayMatch bool
	return func(topic string) bool {
		if topic == last {
			return mayMatch
		}
		for _, filter := range filters { // on first use, because usually nothing was held
			tree.Add(filter, struct{}{})
		}
		filters = nil
		last = topic
		mayMatch = tree.steps > maxSiftSteps || len(tree.Match(nil, topic)) > 0
		return mayMatch
	}
}
