package tree

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// A Feeder is the mirror that feeds a directory. It is stored as one line of JSON.
type Feeder struct {
	Top      string `json:"top"`
	Sender   string `json:"sender,omitempty"`
	Source   string `json:"source,omitempty"`   // the tag of a machine and a path
	Excludes string `json:"excludes,omitempty"` // its patterns, as JSON

	IsSettled bool `json:"settled,omitempty"` // it has completed a round
	IsOwner   bool `json:"owner,omitempty"`   // it has created or adopted the directory
}

// Key implements appendfile.Record.
func (f Feeder) Key() string { return f.Top + "/" }

// IsTombstone implements appendfile.Record.
func (f Feeder) IsTombstone() bool { return f.Source == "" }

// Rivalry is how another mirror stands in the way of one.
type Rivalry byte

// The kinds of rivalry, from the mildest.
const (
	NoRival     Rivalry = iota
	OtherSource         // of the same sender
	OtherSender
)

// Rivals returns the other mirrors that feed the directory of f or a part of it, and the worst rivalry among them.
// excludes reports whether a mirror excludes one of its directories.
func (f Feeder) Rivals(known []Feeder, excludes func(f Feeder, dir string) bool) (rivals []Feeder, worst Rivalry) {
	covers := func(outer, inner Feeder) bool {
		dir, isBelow := Below(outer.Top, inner.Top)
		return isBelow && (dir == "" || !excludes(outer, dir))
	}
	for _, other := range known {
		rivalry := OtherSource
		if other.Sender != f.Sender {
			rivalry = OtherSender
		}
		isSame := rivalry == OtherSource && other.Source == f.Source && other.Top == f.Top
		if !isSame && (covers(f, other) || covers(other, f)) {
			rivals = append(rivals, other)
			worst = max(worst, rivalry)
		}
	}
	return rivals, worst
}

// isMirrored reports whether l is an unmodified copy from any mirror.
func (l *Local) isMirrored() bool {
	return l.Kind == File && l.Mark != Unmarked && !l.IsModified && l.Owner != User
}

// RivalryIn returns the rivalry that the marks of a copy show. Releases up to 0.10.0 stored no Feeder.
func RivalryIn(local []Local, policy *Policy) (worst Rivalry) {
	for i := range local {
		switch l := &local[i]; {
		case !l.isMirrored() || policy.Ignores(l.Name, false):
		case l.Owner != Own:
			return OtherSender
		case l.Mark == Foreign:
			worst = OtherSource
		}
	}
	return worst
}

// Loses reports whether a plan deletes, replaces or moves any file, now or once a file of the source has settled.
// A stranded copy counts too, because to a source on another disk, every copy is one.
func (p *Plan) Loses() bool {
	hasFile := func(r Removal) bool { return r.Kind == File || r.Action != Delete }
	replaces := func(put Put) bool { return put.Old != nil && put.Old.Kind == File }
	isStranded := func(l *Local) bool { return l.Kind != Dir && l.IsStranded() }
	willReplace := func(pair Pair) bool { return pair.Old != nil && pair.Old.Kind != Gone }
	return slices.ContainsFunc(p.Clear, hasFile) || slices.ContainsFunc(p.Delete, hasFile) ||
		slices.ContainsFunc(p.Put, replaces) || slices.ContainsFunc(p.Waiting, willReplace) ||
		len(p.Needed) > 0 || slices.ContainsFunc(p.Extra, isStranded)
}

// MayAdopt reports whether a source has the paths of at least half of the files in a directory. Hidden files count only
// if there are no others: two unrelated repositories have much of .git in common, and two clones may have little.
// Ignored entries do not count, but unless the directory is empty, the source must have at least one of its paths.
func MayAdopt(source Listing, local []Local, policy *Policy) bool {
	var visible, hidden struct{ shared, all int }
	isEmpty := true
	for i := range local {
		l := &local[i]
		isIgnored, isFile := policy.Ignores(l.Name, l.Kind == Dir), l.Kind != Dir && l.Kind != Gone
		isEmpty = isEmpty && !isIgnored && !isFile // An ignored directory was not examined.
		if isIgnored || !isFile {
			continue
		}
		count := &visible
		if isSpecial := l.Kind == Unknown && !l.IsPinned; isSpecial || treeentry.IsHidden(l.Name) {
			count = &hidden
		}
		count.all++
		if e := source.Get(l.Name); e != nil && e.Kind != Dir {
			count.shared++
		}
	}
	if visible.all == 0 {
		visible = hidden
	}
	return isEmpty || 2*visible.shared >= max(1, visible.all)
}

// HandOver makes the sender the owner of the unmodified copies from other mirrors, and returns them. With adopts, it
// also gets the files that are identical to their source, and the directories that the source has.
func HandOver(source Listing, local []Local, policy *Policy, rivalry Rivalry, adopts bool) (taken []*Local) {
	for i := range local {
		l := &local[i]
		e := source.Get(l.Name)
		isAdopted := adopts && e != nil && l.Kind != Gone && Pair{e, l}.isPresent()
		// Without keys, the directories of a rival count as the sender's own, and on one host even have its mark.
		mayBeRivals := l.Kind == Dir && l.Mark != Unmarked && rivalry == OtherSender && policy.SharesDirs
		var isTaken bool
		switch {
		case policy.Ignores(l.Name, l.Kind == Dir):
		case l.Kind == Dir && l.Owner != Own:
			isTaken = isAdopted || (l.Owner != User && policy.MayHandOver)
		case l.Kind == Dir || l.IsCopy(): // Without a rival, a disk that is missing may return.
			isTaken = mayBeRivals || l.Mark == Foreign || (l.Mark == Marked && l.IsStranded() && rivalry != NoRival)
		default:
			isTaken = isAdopted || (l.isMirrored() && (l.Owner != Other || (adopts && policy.MayHandOver)))
		}
		if isTaken {
			*l = Local{Entry: l.Entry, Owner: Own, IsPinned: l.IsPinned, IsInherited: l.IsInherited || l.Owner != Own || mayBeRivals}
			if l.Kind == Dir {
				l.Mark = Marked
			}
			taken = append(taken, l)
		}
	}
	return taken
}
