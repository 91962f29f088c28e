package topic

import (
	"slices"
	"strings"
)

// A Tree finds the values whose filters match a topic. The cost of a search depends on the filters
// that match a prefix of the topic, not on the total number. The zero Tree is empty.
type Tree[V comparable] struct {
	root branch[V]
	// edges is one map for the whole tree. A map in each branch would triple the memory that the
	// filters of a peer can occupy.
	edges map[edge[V]]*branch[V]
}

// branch stands for one prefix of filters.
type branch[V comparable] struct {
	values []V // of the filters that end here
	uses   int // filters that end here or below
}

type edge[V comparable] struct {
	from  *branch[V]
	level string
}

// Add stores v under a valid filter.
func (t *Tree[V]) Add(filter string, v V) {
	if t.edges == nil {
		t.edges = map[edge[V]]*branch[V]{}
	}
	b := &t.root
	for level := range strings.SplitSeq(filter, separator) {
		next := t.edges[edge[V]{b, level}]
		if next == nil {
			next = new(branch[V])
			t.edges[edge[V]{b, strings.Clone(level)}] = next // the edge may outlive this filter
		}
		next.uses++
		b = next
	}
	b.values = append(b.values, v)
}

// Remove undoes one call of Add with the same arguments, which must have been made.
func (t *Tree[V]) Remove(filter string, v V) {
	b := &t.root
	for level := range strings.SplitSeq(filter, separator) {
		e := edge[V]{b, level}
		b = t.edges[e]
		b.uses--
		if b.uses == 0 {
			delete(t.edges, e)
		}
	}
	i := slices.Index(b.values, v)
	b.values = slices.Delete(b.values, i, i+1)
	if len(t.edges) == 0 {
		t.edges = nil // a map never shrinks
	}
}

// Match appends to found the value of every filter that matches a valid topic.
func (t *Tree[V]) Match(found []V, topic string) []V {
	return t.match(found, &t.root, topic)
}

// match searches below b for the remaining levels of a topic, of which there is at least one.
func (t *Tree[V]) match(found []V, b *branch[V], levels string) []V {
	found = t.appendAnyRest(found, b)
	level, rest, hasMore := strings.Cut(levels, separator)
	for _, name := range [...]string{level, anyLevel} {
		next := t.edges[edge[V]{b, name}]
		switch {
		case next == nil:
		case hasMore:
			found = t.match(found, next, rest)
		default:
			found = append(found, next.values...)
			found = t.appendAnyRest(found, next) // a/# matches a
		}
	}
	return found
}

func (t *Tree[V]) appendAnyRest(found []V, b *branch[V]) []V {
	if rest := t.edges[edge[V]{b, anyRest}]; rest != nil {
		return append(found, rest.values...)
	}
	return found
}
