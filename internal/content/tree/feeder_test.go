package tree

import (
	"fmt"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// excludes treats Feeder.Excludes as the name of one directory.
func excludes(f Feeder, dir string) bool { return f.Excludes != "" && isWithin(dir, f.Excludes) }

func TestRivals(t *testing.T) {
	known := []Feeder{{Top: "a", Sender: "ann", Source: "1", Excludes: "x"}}
	for name, c := range map[string]struct {
		f    Feeder
		want Rivalry
	}{
		"itself, with other patterns":     {Feeder{Top: "a", Sender: "ann", Source: "1"}, NoRival},
		"another source":                  {Feeder{Top: "a", Sender: "ann", Source: "2"}, OtherSource},
		"another sender of the same path": {Feeder{Top: "a", Sender: "bob", Source: "1"}, OtherSender},
		"the same source, inside":         {Feeder{Top: "a/b", Sender: "ann", Source: "1"}, OtherSource},
		"a longer name":                   {Feeder{Top: "ab", Sender: "bob", Source: "2"}, NoRival},
		"inside":                          {Feeder{Top: "a/b", Sender: "bob", Source: "2"}, OtherSender},
		"in an excluded directory":        {Feeder{Top: "a/x/y", Sender: "bob", Source: "2"}, NoRival},
		"around":                          {Feeder{Sender: "bob", Source: "2"}, OtherSender},
		"around, and excludes it":         {Feeder{Sender: "bob", Source: "2", Excludes: "a"}, NoRival},
	} {
		rivals, worst := c.f.Rivals(known, excludes)
		check.Equal(t, name, worst, c.want)
		check.Equal(t, name+": the rivals", len(rivals), min(int(c.want), 1))
	}
}

func TestRivalryIsMutualAndTheWorstCounts(t *testing.T) {
	forSeeds(t, func(g generator) error {
		var all []Feeder
		for range 4 {
			all = append(all, Feeder{Top: g.name(), Sender: pick(g, "ann", "bob"), Source: pick(g, "1", "2"), Excludes: pick(g, "", g.segment())})
		}
		rivals, worst := all[0].Rivals(all[1:], excludes)
		want := NoRival
		for _, other := range all[1:] {
			_, rivalry := other.Rivals(all[:1], excludes)
			if want = max(want, rivalry); slices.Contains(rivals, other) != (rivalry != NoRival) {
				return fmt.Errorf("%+v and %+v disagree", all[0], other)
			}
		}
		if worst != want {
			return fmt.Errorf("the rivalry in %+v is %d, want %d", all, worst, want)
		}
		return nil
	})
}

func TestMayAdopt(t *testing.T) {
	source, policy := Listing{dir(""), file(".git", 2), file("a", 2), file("b", 2), dir("d")}, plainPolicy()
	policy.Ignores = func(name string, _ bool) bool { return name == "excluded" }
	for _, c := range []struct {
		files []string
		want  bool
	}{
		{nil, true},
		{[]string{"a", "x"}, true},
		{[]string{"a", "x", "y"}, false},
		{[]string{"a", "excluded", "x"}, true},
		{[]string{"excluded"}, false},
		{[]string{"d"}, false},
		{[]string{".1", ".2", "a"}, true},
		{[]string{".git", "x"}, false},
		{[]string{".git"}, true},
		{[]string{".other"}, false},
	} {
		local := []Local{{Entry: *dir("")}}
		for _, name := range c.files {
			local = append(local, Local{Entry: *file(name, 3)})
		}
		check.Equal(t, fmt.Sprint("a directory with ", c.files), MayAdopt(source, local, policy), c.want)
	}
	for name, want := range map[string]bool{"empty": true, "excluded": false} {
		check.Equal(t, "a directory with only the directory "+name, MayAdopt(source, []Local{{Entry: *dir("")}, {Entry: *dir(name)}}, policy), want)
	}
}

func TestHandOver(t *testing.T) {
	forSeeds(t, func(g generator) error {
		old, policy, adopts := g.listing(), g.policy(), g.oneIn(2)
		source, before, rivalry := g.edit(old, g.IntN(4)), copyOf(old), pick(g, NoRival, OtherSource, OtherSender)
		policy.MayHandOver = !g.oneIn(3)
		g.disturb(before)
		local := slices.Clone(before)
		taken := HandOver(source, local, policy, rivalry, adopts)
		for i, was := range before {
			e, now := source.Get(was.Name), &local[i]
			isAdopted := adopts && e != nil && e.Kind == was.Kind && e.Digest == was.Digest
			isTaken, isIgnored := slices.Contains(taken, now), policy.Ignores(was.Name, was.Kind == Dir)
			wrong := ""
			switch {
			case isTaken != (*now != was) || now.Entry != was.Entry:
				wrong = "is misreported"
			case isAdopted && !isIgnored && (now.Owner != Own || now.IsModified):
				wrong = "was not adopted"
			case !isTaken:
			case isIgnored || (now.Kind != Dir && now.Mark != Unmarked):
				wrong = "was taken, although it is ignored, or it could now be deleted"
			case !isAdopted && (was.Owner == User || was.IsModified || (was.Kind != Dir && was.Mark == Unmarked)):
				wrong = "was taken, although no mirror has made it"
			case was.Owner == Other && ((was.Kind != Dir && !adopts) || (!isAdopted && !policy.MayHandOver)):
				wrong = "was taken from another sender"
			case was.IsStranded() && was.IsCopy() && was.Mark == Marked && rivalry == NoRival:
				wrong = "has lost the record of its disk"
			}
			if wrong != "" {
				return fmt.Errorf("%q %s:%s", was.Name, wrong, describe(source, before))
			}
		}
		if left := RivalryIn(local, policy); adopts && policy.MayHandOver && left != NoRival {
			return fmt.Errorf("the rivalry %d is left:%s", left, describe(source, local))
		}
		return nil
	})
}

func TestAnInheritedFileIsNamedOnlyByException(t *testing.T) {
	for _, seesPrivate := range []bool{false, true} {
		policy := plainPolicy()
		policy.MayHandOver = true
		policy.Unmarked = SetAside
		policy.SeesPrivate = func(string) bool { return seesPrivate }
		source := Listing{dir("")}
		local := []Local{
			{Entry: *dir(""), Owner: Other},
			{Entry: *dir("empty"), Owner: Other, Mark: Foreign},
			{Entry: *file("will", 1), Owner: Yielded, Mark: Foreign},
		}
		HandOver(source, local, policy, OtherSender, false)
		named, unnamed := NewPlan(source, local, policy).Differences(policy)
		check.Equal(t, fmt.Sprint("named and unnamed with the exception ", seesPrivate), fmt.Sprint(len(named), unnamed), map[bool]string{false: "0 2", true: "2 0"}[seesPrivate])
	}
}
