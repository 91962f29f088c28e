package tree

import (
	"fmt"
	"slices"
	"testing"
)

func (g generator) names() map[string]bool {
	names := map[string]bool{}
	for range g.IntN(4) {
		names[g.name()] = true
	}
	if g.oneIn(10) {
		names[""] = true
	}
	return names
}

func isWithinAny(name string, tops []string) bool {
	return slices.ContainsFunc(tops, func(top string) bool { return isWithin(name, top) })
}

func where(l Listing, isKept func(name string) bool) Listing {
	return slices.DeleteFunc(slices.Clone(l), func(e *Entry) bool { return !isKept(e.Name) })
}

func TestTopsCoverEachNameOnce(t *testing.T) {
	forSeeds(t, func(g generator) error {
		names := g.names()
		tops := Tops(names)
		for name := range names {
			above := slices.DeleteFunc(slices.Clone(tops), func(top string) bool { return !isWithin(name, top) })
			if len(above) != 1 || !names[above[0]] || !slices.IsSorted(tops) {
				return fmt.Errorf("the tops of %v are %q", names, tops)
			}
		}
		return nil
	})
}

func TestSelect(t *testing.T) {
	forSeeds(t, func(g generator) error {
		l, tops := g.listing(), Tops(g.names())
		want := where(l, func(name string) bool {
			return isWithinAny(name, tops) || slices.ContainsFunc(tops, func(top string) bool { return isWithin(top, name) })
		})
		if got := l.Select(tops); !slices.Equal(got, want) {
			return fmt.Errorf("for %q, got %v, want %v", tops, got, want)
		}
		return nil
	})
}

func TestReplace(t *testing.T) {
	forSeeds(t, func(g generator) error {
		l, tops := g.listing(), Tops(g.names())
		entries, before := g.listing().Select(tops), slices.Clone(l)
		want := append(where(l, func(name string) bool { return !isWithinAny(name, tops) && entries.Get(name) == nil }), entries...)
		slices.SortFunc(want, ByName)
		if got := l.Replace(tops, entries); !slices.Equal(got, want) || !slices.Equal(l, before) {
			return fmt.Errorf("for %q, got %v, want %v", tops, got, want)
		}
		return nil
	})
}

func TestChanges(t *testing.T) {
	forSeeds(t, func(g generator) error {
		a := g.listing()
		b := g.edit(a, g.IntN(4))
		var want []string
		for _, e := range slices.Concat(a, b) {
			isSame := func(other *Entry) bool { return *other == *e }
			if !slices.ContainsFunc(a, isSame) || !slices.ContainsFunc(b, isSame) {
				want = append(want, e.Name)
			}
		}
		slices.Sort(want)
		if got, want := Changes(a, b), slices.Compact(want); !slices.Equal(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

func TestAScopeHasOneHolderOfEachContent(t *testing.T) {
	l := Listing{dir(""), file("a", 2), file("b", 2), file("c", 3), file("new", 2)}
	if got, want := l.Scope(map[string]bool{"new": true}), []string{"a", "new"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
