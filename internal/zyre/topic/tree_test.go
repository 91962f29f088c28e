package topic

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// matches is the reference for Tree.
func matches(filter, topic []string) bool {
	switch {
	case len(filter) > 0 && filter[0] == "#":
		return true
	case len(filter) == 0 || len(topic) == 0:
		return len(filter) == len(topic)
	}
	return (filter[0] == "+" || filter[0] == topic[0]) && matches(filter[1:], topic[1:])
}

func TestMatchExamples(t *testing.T) {
	for filter, c := range map[string]struct{ match, others string }{
		"a":     {"a", "A a/ /a ab a/b"},
		"a/+":   {"a/b a/", "a a/b/c b/b"},
		"+":     {"a $SYS", "a/b /"},
		"+/+":   {"a/b /a /", "a a/b/c"},
		"a/#":   {"a a/ a/b a/b/c", "ab b/a"},
		"+/b/#": {"a/b a/b/c", "a b"},
		"#":     {"a / a/b/c $SYS/a", ""},
	} {
		var tree Tree
		tree.Add(filter, filter)
		for topic := range strings.FieldsSeq(c.match) {
			if got := tree.Match(nil, topic); len(got) != 1 {
				t.Errorf("%s matches %s %d times, want once", filter, topic, len(got))
			}
		}
		for topic := range strings.FieldsSeq(c.others) {
			if len(tree.Match(nil, topic)) > 0 {
				t.Errorf("%s matches %s", filter, topic)
			}
		}
	}
}

func randomLevels(rng *rand.Rand, choices ...string) []string {
	levels := make([]string, 1+rng.IntN(5))
	for i := range levels {
		levels[i] = choices[rng.IntN(len(choices))]
	}
	return levels
}

func TestTreeAgreesWithReference(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var tree Tree
	filters := make([][]string, 60) // by value; nil if it is not in the tree
	for range 20000 {
		v := rng.IntN(len(filters))
		if filters[v] != nil {
			tree.Remove(strings.Join(filters[v], "/"), v)
			filters[v] = nil
		} else {
			filters[v] = randomLevels(rng, "a", "a", "ab", "", "+")
			if rng.IntN(3) == 0 {
				filters[v][len(filters[v])-1] = "#"
			}
			tree.Add(strings.Join(filters[v], "/"), v)
		}
		if len(tree.edges) > 2*len(filters) {
			t.Fatalf("%d branches for %q", len(tree.edges), filters)
		}
		topic := randomLevels(rng, "a", "b", "ab", "")
		var want []int
		for v, filter := range filters {
			if filter != nil && matches(filter, topic) {
				want = append(want, v)
			}
		}
		got := matching[int](&tree, strings.Join(topic, "/"))
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Fatalf("%q matches %v, want %v of %q", topic, got, want, filters)
		}
	}
	for v, filter := range filters {
		if filter != nil {
			tree.Remove(strings.Join(filter, "/"), v)
		}
	}
	if tree.edges != nil {
		t.Errorf("an empty tree keeps %d edges", len(tree.edges))
	}
}
