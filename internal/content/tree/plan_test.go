package tree

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// A round is a random source and copy, with their plan, which has been performed on disk.
type round struct {
	*Policy
	source Listing
	before []Local
	plan   *Plan
	disk   *disk
}

// forRounds checks a property of many rounds. In a third of them, only some names are due.
func forRounds(t *testing.T, property func(r *round) error) {
	t.Helper()
	forSeeds(t, func(g generator) error {
		old := g.listing()
		r := &round{Policy: g.policy(), source: g.edit(old, g.IntN(6)), before: copyOf(old)}
		g.unsettle(r.source)
		g.disturb(r.before)
		if one, other := g.name(), g.name(); g.oneIn(3) {
			r.IsDue = func(name string) bool { return isWithin(one, name) || isWithin(other, name) }
		}
		r.plan = NewPlan(r.source, r.before, r.Policy)
		r.disk = newDisk(r.before)
		err := r.disk.apply(r.plan, r.source, r.Policy)
		if err == nil {
			err = property(r)
		}
		if err != nil {
			return fmt.Errorf("%w\npolicy: %+v%s", err, *r.Policy, describe(r.source, r.before))
		}
		return nil
	})
}

// sourceOf returns the entry of the source at or above a name.
func (r *round) sourceOf(name string) *Entry {
	for r.source.Get(name) == nil {
		name = Parent(name)
	}
	return r.source.Get(name)
}

func changesOf(p *Plan) int {
	return len(p.Mark) + len(p.Restrict) + len(p.Clear) + len(p.Put) + len(p.Touch) + len(p.Delete) + len(p.Open)
}

func hasName(pairs []Pair, name string) bool {
	return slices.ContainsFunc(pairs, func(p Pair) bool { return p.Name == name })
}

func TestAPlanMakesAnUndisturbedCopyEqual(t *testing.T) {
	forSeeds(t, func(g generator) error {
		old, policy := g.listing(), plainPolicy()
		source := g.edit(old, g.IntN(8))
		plan, d := NewPlan(source, copyOf(old), policy), newDisk(copyOf(old))
		differences, unnamed := plan.Differences(policy)
		if err := d.apply(plan, source, policy); err != nil || !slices.Equal(d.examine(""), copyOf(source)) || unnamed > 0 {
			return fmt.Errorf("error %v, and the result is:%s", err, describe(source, d.examine("")))
		}
		listed := map[string]bool{}
		for _, difference := range differences {
			listed[difference.Name] = true
		}
		for _, l := range []Listing{old, source} { // A check ignores times.
			for i := range l {
				l[i].ModTime = 0
			}
		}
		if got, want := slices.Sorted(maps.Keys(listed)), Changes(old, source); !slices.Equal(got, want) {
			return fmt.Errorf("the differences are %q, want %q", got, want)
		}
		return nil
	})
}

func TestAPlanStoresEachFileOrSaysWhyNot(t *testing.T) {
	forRounds(t, func(r *round) error {
		for _, e := range r.source {
			l, exists := r.disk.entries[e.Name]
			isStored := exists && l.Digest == e.Digest
			isListed := hasName(r.plan.Blocked, e.Name) || hasName(r.plan.Waiting, e.Name) || slices.Contains(r.plan.Drifted, e.Name)
			if e.Kind.HasContent() && !r.Ignores(e.Name, false) && isStored == isListed {
				return fmt.Errorf("%q: stored %t, listed %t", e.Name, isStored, isListed)
			}
		}
		return nil
	})
}

func TestPlansConverge(t *testing.T) {
	forRounds(t, func(r *round) error {
		// A second round may be needed, because a file that has become the sender's can provide content.
		for range 2 {
			if r.plan = NewPlan(r.source, r.disk.examine(""), r.Policy); changesOf(r.plan) == 0 {
				return nil
			}
			if err := r.disk.apply(r.plan, r.source, r.Policy); err != nil {
				return err
			}
		}
		return fmt.Errorf("a third round still has changes: %+v", *r.plan)
	})
}

func TestAPlanLosesOnlyWhatTheRulesAllow(t *testing.T) {
	forRounds(t, func(r *round) error {
		for _, l := range r.disk.deleted {
			e := r.sourceOf(l.Name)
			isSurplus, isUpdate := e.Kind == Dir && e.Name != l.Name, e.Kind != Dir && e.Name == l.Name
			isAllowed := l.Kind == File && (l.Owner == Own || (l.Owner == Yielded && !isSurplus))
			switch {
			case l.Kind == Dir: // It was empty.
				hadEntries := slices.ContainsFunc(r.before, func(inner Local) bool { return Parent(inner.Name) == l.Name })
				isSenders := l.Owner == Own && (!isSurplus || !r.SharesDirs || l.Mark == Marked || hadEntries)
				isAllowed = !l.IsPinned && !l.IsStranded() && (isSenders || (!isSurplus && hadEntries) || (r.Exact && l.Owner == User))
			case l.IsModified:
				isAllowed = isAllowed && isUpdate && r.Overwrite && !r.Exact && !l.IsLink() && !e.IsLink()
			case isSurplus:
				isAllowed = isAllowed && (l.Mark == Marked || r.Unmarked == Delete)
			}
			if !isAllowed || (l.IsStranded() && !isUpdate) {
				return fmt.Errorf("%q is lost", l.Name)
			}
		}
		for _, l := range r.disk.moved {
			e := r.sourceOf(l.Name)
			mayMove := r.Exact || (r.InTheWay != Keep && (e.Name == l.Name || e.Kind != Dir)) || (l.IsCopy() && r.Unmarked == SetAside)
			if !mayMove || l.IsPinned || (l.Owner == Other && l.Kind != Dir) {
				return fmt.Errorf("%q was moved", l.Name)
			}
		}
		return nil
	})
}

func TestAPlanLeavesAloneWhatIsIgnoredUnknownOrNotDue(t *testing.T) {
	forRounds(t, func(r *round) error {
		for _, l := range r.before {
			e := r.sourceOf(l.Name)
			isMissedDeletion := e.Kind == Dir && e.Name != l.Name && l.Owner == Own && (l.Kind == Dir || (l.IsCopy() && l.Mark == Marked))
			isDue := r.IsDue(l.Name) || (e.Kind != Dir && r.IsDue(e.Name)) || isMissedDeletion
			isProtected := r.Ignores(l.Name, l.Kind == Dir) || e.Kind == Unknown || !isDue
			now := r.disk.entries[l.Name]
			if l.Kind == Dir && e.Kind == Dir && !r.Ignores(l.Name, true) { // A mark only records what the source has.
				now.Mark = l.Mark
				now.LostDisk = l.LostDisk
			}
			if isProtected && l.Kind != Gone && now != l {
				return fmt.Errorf("%q has changed", l.Name)
			}
		}
		for _, put := range r.plan.Put {
			if r.Ignores(put.Name, put.Kind == Dir) || put.Kind == Unknown || !r.IsDue(put.Name) {
				return fmt.Errorf("%q was stored", put.Name)
			}
		}
		return nil
	})
}

func TestAPlanRemovesEarlyOnlyWhatIsInTheWay(t *testing.T) {
	forRounds(t, func(r *round) error {
		for _, removal := range r.plan.Clear {
			takesPlace := func(put Put) bool { return put.NeedsClear && isWithin(removal.Name, put.Name) }
			if !slices.ContainsFunc(r.plan.Put, takesPlace) {
				return fmt.Errorf("nothing takes the place of %q", removal.Name)
			}
		}
		for _, removal := range r.plan.Delete {
			if removal.Kind != Gone && r.source.Get(removal.Name) != nil {
				return fmt.Errorf("the source has %q", removal.Name)
			}
		}
		return nil
	})
}

// copyWith returns the first of the sender's copies that has had the content of e, or nil.
func (r *round) copyWith(e *Entry) *Local {
	for i, l := range r.before {
		if l.IsCopy() && l.Digest == e.Digest && l.Size > 0 && !r.Ignores(l.Name, false) {
			return &r.before[i]
		}
	}
	return nil
}

func TestAPlanReusesAllOfTheSendersContentAndNoOther(t *testing.T) {
	forRounds(t, func(r *round) error {
		for _, put := range r.plan.Put {
			if l := r.copyWith(put.Entry); (l == nil && put.From != "") || (l != nil && put.From != l.Name) {
				return fmt.Errorf("%q is copied from %q", put.Name, put.From)
			}
		}
		for _, pair := range slices.Concat(r.plan.Blocked, r.plan.Waiting) {
			l := r.copyWith(pair.Entry)
			if l != nil && slices.ContainsFunc(r.plan.Delete, func(removal Removal) bool { return removal.Name == l.Name }) {
				return fmt.Errorf("%q is deleted, although %q needs its content", l.Name, pair.Name)
			}
		}
		return nil
	})
}

func TestADirectoryOpensOnlyWhenItIsAsInTheSource(t *testing.T) {
	forRounds(t, func(r *round) error {
		for _, was := range r.before {
			now, e := r.disk.entries[was.Name], r.source.Get(was.Name)
			if was.Kind != Dir || now.Kind != Dir || e == nil || e.Kind != Dir || r.Ignores(e.Name, true) || !r.IsDue(e.Name) {
				continue
			}
			if now.Mode&^e.Mode != 0 {
				return fmt.Errorf("%q is more accessible than its source", e.Name)
			}
			for _, l := range r.disk.below(was.Name) {
				e := r.source.Get(l.Name)
				isAsInSource := e != nil && e.Kind != Unknown && e.Digest == l.Digest && (e.Kind == Dir) == (l.Kind == Dir)
				if now.Mode&^was.Mode != 0 && (!isAsInSource || (l.Kind != Dir && l.Owner != Own)) {
					return fmt.Errorf("%q opens with %q in it", was.Name, l.Name)
				}
			}
		}
		return nil
	})
}

func TestDifferencesNameOnlyWhatTheSenderKnows(t *testing.T) {
	forRounds(t, func(r *round) error {
		all, _ := r.plan.Differences(r.Policy)
		for _, d := range all {
			if r.source.Get(d.Name) == nil && newDisk(r.before).entries[d.Name].Owner != Own {
				return fmt.Errorf("%q is named", d.Name)
			}
		}
		return nil
	})
}

func TestLosesCoversEveryLostFile(t *testing.T) {
	forRounds(t, func(r *round) error {
		isFile := func(l Local) bool { return l.Kind == File }
		if slices.ContainsFunc(slices.Concat(r.disk.deleted, r.disk.moved), isFile) && !r.plan.Loses() {
			return fmt.Errorf("the plan claims to lose nothing")
		}
		return nil
	})
}

// A later round of a standing mirror examines only the scope of the changed names.
func TestAPartialPlanHasTheEffectOfAFullOne(t *testing.T) {
	forSeeds(t, func(g generator) error {
		old, policy, changed := g.listing(), plainPolicy(), map[string]bool{}
		source := g.edit(old, 1+g.IntN(3))
		for _, name := range Changes(old, source) {
			changed[name] = true
		}
		tops, d := source.Scope(changed), newDisk(copyOf(old))
		if len(tops) == 0 {
			return nil
		}
		partial, full := NewPlan(source.Select(tops), d.examine(tops...), policy), NewPlan(source, copyOf(old), policy)
		if err := d.apply(partial, source, policy); err != nil || !slices.Equal(d.examine(""), copyOf(source)) {
			return fmt.Errorf("error %v, and the result is:%s", err, describe(source, d.examine("")))
		}
		if !slices.EqualFunc(partial.Put, full.Put, func(a, b Put) bool { return a.Name == b.Name && (a.From == "") == (b.From == "") }) {
			return fmt.Errorf("it reuses other content than a full plan:%s", describe(source, copyOf(old)))
		}
		return nil
	})
}

func TestUnsettledFiles(t *testing.T) {
	local := copyOf(Listing{dir(""), file("empty", 0), file("log", 3), file("other", 5)})
	for name, c := range map[string]struct {
		kind     Kind
		content  int
		growth   Growth
		isStored bool
	}{
		"fresh":                        {Fresh, 4, Anything, false},
		"fresh, and was renamed":       {Fresh, 5, Appended, true},
		"fresh, and was truncated":     {Fresh, 0, Anything, false},
		"longer":                       {Growing, 4, Appended, true},
		"shorter":                      {Growing, 2, Appended, false},
		"shorter, for track":           {Growing, 2, Anything, true},
		"longer, for install commands": {Growing, 5, Settled, false},
	} {
		source, policy := Listing{dir(""), file("empty", 0), file("log", c.content), file("other", 5)}, plainPolicy()
		source[2].Kind = c.kind
		policy.Growth = c.growth
		plan := NewPlan(source, local, policy)
		check.Equal(t, name+": stored", len(plan.Put) == 1, c.isStored)
		check.Equal(t, name+": waiting", len(plan.Waiting) == 1, !c.isStored)
		check.Equal(t, name+": it loses the copy, now or later", plan.Loses(), true)
	}
}

func TestTheEmptyDirectoriesOfAMissingDiskOrAnotherSenderStay(t *testing.T) {
	local, policy := copyOf(Listing{dir(""), dir("bobs"), dir("disk"), dir("disk/a"), dir("old"), dir("used"), file("used/f", 2)}), plainPolicy()
	policy.SharesDirs = true
	local[1].Mark = Unmarked
	local[3].LostDisk = "lost"
	local[5].Mark = Unmarked
	var deleted []string
	for _, r := range NewPlan(Listing{dir(""), dir("disk")}, local, policy).Delete {
		deleted = append(deleted, r.Name)
	}
	check.Equal(t, "the deletions", deleted, []string{"used/f", "used", "old"})
}

func TestAnotherSourceLosesStrandedFilesButNoDirectory(t *testing.T) {
	for want, stranded := range map[bool]*Entry{true: file("a", 2), false: dir("a")} {
		local := copyOf(Listing{dir(""), stranded})
		local[1].LostDisk = "lost"
		check.Equal(t, "it loses a file", NewPlan(Listing{dir("")}, local, plainPolicy()).Loses(), want)
	}
}

func TestADirectoryThatBlocksAFileLosesItsSurplusCopies(t *testing.T) {
	local, policy := copyOf(Listing{dir(""), dir("d"), dir("d/empty"), file("d/excluded", 2), file("d/old", 3)}), plainPolicy()
	policy.Ignores = func(name string, _ bool) bool { return name == "d/excluded" }
	for kind, want := range map[Kind][]string{File: {"d/old", "d/empty"}, Fresh: nil} {
		source := Listing{dir(""), file("d", 4)}
		source[1].Kind = kind
		var deleted []string
		for _, r := range NewPlan(source, local, policy).Delete {
			deleted = append(deleted, r.Name)
		}
		check.Equal(t, "the deletions", deleted, want)
	}
}
