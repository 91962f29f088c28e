package tree

import (
	"slices"
)

// A Difference is an entry in which a copy differs from its source.
type Difference struct {
	Name  string `json:"name"`
	IsDir bool   `json:"dir,omitempty"`
	Kind  string `json:"kind"`
}

// The kinds of differences, as "publish --mirror --check" prints them.
const (
	Missing      = "missing"
	OtherContent = "other-content"
	OtherType    = "other-type"
	OtherMode    = "other-mode"
	ToDelete     = "to-delete"
	Extra        = "extra"
	Unreadable   = "unreadable"
	Refused      = "refused"
)

// Differences lists what a plan has found, except for times. It names only the sender's entries, and counts the others.
// A name may be listed more than once, and then its first kind is the most telling.
func (p *Plan) Differences(policy *Policy) (all []Difference, unnamed int) {
	add := func(e *Entry, kind string) { all = append(all, Difference{e.Name, e.Kind == Dir, kind}) }
	isShared := p.sharedDirs()
	addSurplus := func(l *Local, kind string) {
		switch {
		case l.Kind == Gone:
		case policy.MayName(l) && (!isShared[l.Name] || policy.SeesPrivate(l.Name)):
			add(&l.Entry, kind)
		default:
			unnamed++
		}
	}
	pairs := slices.Concat(p.Blocked, p.Waiting)
	for _, put := range p.Put {
		pairs = append(pairs, Pair{put.Entry, put.Old})
	}
	isAdded := map[string]bool{}
	for _, pair := range pairs {
		add(pair.Entry, pair.kind())
		for dir := Parent(pair.Name); p.implied[dir] != nil && !isAdded[dir]; dir = Parent(dir) {
			add(p.implied[dir], Missing)
			isAdded[dir] = true
		}
	}
	for _, pair := range p.Touch {
		if policy.ModeOf(pair.Entry, pair.Old) != pair.Old.Mode {
			add(pair.Entry, OtherMode)
		}
	}
	for _, e := range p.Restrict {
		add(e, OtherMode)
	}
	for _, pair := range p.Open {
		add(pair.Entry, OtherMode)
	}
	for _, name := range p.Closed {
		add(p.Dirs[name], OtherMode)
	}
	for _, r := range p.Clear {
		if r.Action == Delete {
			addSurplus(r.Local, ToDelete)
		}
	}
	for _, r := range p.Delete {
		addSurplus(r.Local, ToDelete)
	}
	for _, l := range slices.Concat(p.Extra, p.Needed) {
		addSurplus(l, Extra)
	}
	return all, unnamed
}

// sharedDirs returns the directories that contain an entry of another sender, whose name begins with theirs.
func (p *Plan) sharedDirs() map[string]bool {
	isShared := map[string]bool{}
	surplus := slices.Concat(p.Extra, p.Needed)
	for _, r := range p.Delete {
		surplus = append(surplus, r.Local)
	}
	for _, l := range surplus {
		isOthers := l.Owner == Other || l.Owner == Yielded || l.IsInherited
		for dir := Parent(l.Name); isOthers && dir != "" && !isShared[dir]; dir = Parent(dir) {
			isShared[dir] = true
		}
	}
	return isShared
}

// kind returns how an entry differs that is not identical.
func (p Pair) kind() string {
	switch {
	case p.Old == nil || p.Old.Kind == Gone:
		return Missing
	case p.Old.IsUnreadable():
		return Unreadable
	case p.Old.Kind != File || p.Kind == Dir || p.IsLink() != p.Old.IsLink():
		return OtherType
	}
	return OtherContent
}
