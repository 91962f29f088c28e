package topic

import (
	"slices"
	"strings"
)

// A Tree finds the values whose filters match a topic. The cost of a search depends on the filters
// that match a prefix of the topic, not on the total number. The zero Tree is empty.
//
// It is a radix tree of levels: a branch exists only where a filter ends or where filters diverge. A
// filter therefore adds at most two branches, however many levels it has.
//
// Values must be comparable. See Subscriber for why their type is not a parameter.
type Tree struct {
	root branch
	// edges is one map for the whole tree. A map in each branch would double the memory that the
	// filters of a peer can occupy.
	edges map[edge]*branch
	// steps counts the work of Match: one for each lookup of an edge and each level that it compares, and more
	// for long levels. Only differences are meaningful, because it may overflow.
	steps int
}

// bytesPerStep is how much text takes as long to hash and compare as one lookup.
const bytesPerStep = 64

func (t *Tree) isEmpty() bool { return len(t.edges) == 0 }

// branch stands for one prefix of filters.
type branch struct {
	label    string // the levels below parent; a copy, because a substring would pin a removed filter
	values   []any  // the values stored under the filters that end here
	parent   *branch
	children []*branch
	index    int // in parent.children
}

// edge identifies a branch by its parent and the first level of its label.
type edge struct {
	from  *branch
	level string
}

func edgeTo(from *branch, levels string) edge {
	first, _, _ := strings.Cut(levels, separator)
	return edge{from, first}
}

// Add stores v under a valid filter.
func (t *Tree) Add(filter string, v any) {
	b := &t.root
	for hasMore := true; hasMore; {
		next := t.edges[edgeTo(b, filter)]
		if next == nil {
			next = new(branch)
			t.link(b, next, filter)
		}
		size := commonLevels(next.label, filter)
		if size < len(next.label) {
			next = t.split(next, size)
		}
		b = next
		filter, hasMore = strings.CutPrefix(filter[size:], separator)
	}
	b.values = append(b.values, v)
}

// commonLevels returns the length in bytes of the levels with which both a and b begin. Their first
// levels must be equal.
func commonLevels(a, b string) int {
	size := -len(separator)
	for {
		levelA, restA, hasMoreA := strings.Cut(a, separator)
		levelB, restB, hasMoreB := strings.Cut(b, separator)
		if levelA != levelB {
			return size
		}
		size += len(separator) + len(levelA)
		if !hasMoreA || !hasMoreB {
			return size
		}
		a = restA
		b = restB
	}
}

// split inserts a branch above b for the first size bytes of its label, and returns it.
func (t *Tree) split(b *branch, size int) *branch {
	upper := new(branch)
	t.unlink(b)
	t.link(b.parent, upper, b.label[:size])
	t.link(upper, b, b.label[size+len(separator):])
	return upper
}

// Remove undoes one call of Add with the same arguments, which must have been made.
func (t *Tree) Remove(filter string, v any) {
	b := &t.root
	for hasMore := true; hasMore; {
		b = t.edges[edgeTo(b, filter)]
		filter, hasMore = strings.CutPrefix(filter[len(b.label):], separator)
	}
	i := slices.Index(b.values, v)
	b.values = shrink(slices.Delete(b.values, i, i+1))
	t.prune(b)
	if len(t.edges) == 0 {
		t.edges = nil // a map never shrinks
	}
}

// prune removes b unless a filter ends or filters diverge there.
func (t *Tree) prune(b *branch) {
	if b == &t.root || len(b.values) > 0 || len(b.children) > 1 {
		return
	}
	t.unlink(b)
	if len(b.children) == 0 {
		t.prune(b.parent)
		return
	}
	child := b.children[0]
	t.unlink(child)
	t.link(b.parent, child, b.label+separator+child.label)
}

func (t *Tree) link(parent, b *branch, label string) {
	if t.edges == nil {
		t.edges = map[edge]*branch{}
	}
	b.label = strings.Clone(label)
	b.parent = parent
	b.index = len(parent.children)
	parent.children = append(parent.children, b)
	t.edges[edgeTo(parent, b.label)] = b
}

// unlink undoes link, but leaves the fields of b as they are.
func (t *Tree) unlink(b *branch) {
	delete(t.edges, edgeTo(b.parent, b.label))
	siblings := b.parent.children
	last := len(siblings) - 1
	siblings[b.index] = siblings[last]
	siblings[b.index].index = b.index
	siblings[last] = nil
	b.parent.children = shrink(siblings[:last])
}

// shrink frees the spare capacity of a slice that is mostly unused.
func shrink[T any](s []T) []T {
	if len(s) < cap(s)/4 {
		return append([]T(nil), s...)
	}
	return s
}

// Match appends to found the value of every filter that matches a valid topic.
func (t *Tree) Match(found []any, topic string) []any {
	return t.matchBelow(found, &t.root, topic)
}

// matchBelow searches the children of b for the remaining levels of a topic, of which there is at
// least one.
func (t *Tree) matchBelow(found []any, b *branch, levels string) []any {
	if len(b.children) == 0 {
		return found
	}
	literal := edgeTo(b, levels)
	for _, e := range [...]edge{{b, anyRest}, literal, {b, anyLevel}} {
		t.steps += 1 + len(e.level)/bytesPerStep
		if child := t.edges[e]; child != nil {
			found = t.match(found, child, levels)
		}
	}
	return found
}

// match is like matchBelow, but begins with the label of b.
func (t *Tree) match(found []any, b *branch, levels string) []any {
	hasMore := true
	for wanted := range strings.SplitSeq(b.label, separator) {
		if wanted == anyRest {
			return append(found, b.values...)
		}
		if !hasMore {
			return found
		}
		var level string
		level, levels, hasMore = strings.Cut(levels, separator)
		t.steps += 1 + (len(wanted)+len(level))/bytesPerStep
		if wanted != level && wanted != anyLevel {
			return found
		}
	}
	if hasMore {
		return t.matchBelow(found, b, levels)
	}
	found = append(found, b.values...)
	if rest := t.edges[edge{b, anyRest}]; rest != nil { // a/# matches a
		found = append(found, rest.values...)
	}
	return found
}
