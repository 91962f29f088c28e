package tree

import (
	"cmp"
	"io/fs"
	"slices"
)

// A Put stores a file, or a directory that has no entries.
type Put struct {
	*Entry
	Old        *Local // what has its name now; may be nil
	From       string // a copy that has its content, or ""
	NeedsClear bool   // it must wait for Plan.Clear
}

// A Removal takes an entry out of a copy.
type Removal struct {
	*Local
	Action Action
}

// A Pair is an entry of the source, and what the copy has under its name.
type Pair struct {
	*Entry
	Old *Local // may be nil
}

// A Plan says how a copy becomes equal to its source. The entries point into the arguments of NewPlan.
type Plan struct {
	// The changes, in the order in which they must be made.
	Restrict []Entry   // directories that lose permissions
	Clear    []Removal // entries whose place the source needs, each directory after its entries
	Put      []Put
	Touch    []Pair    // files that need another mode, time or receipt
	Delete   []Removal // entries that the source lacks, each directory after its entries
	Open     []Pair    // directories that gain permissions or change their group, each after those in it

	// Dirs has the permissions that each directory may have until Open, if those of its source are too many.
	Dirs map[string]*Entry

	// What stays different.
	Blocked []Pair   // something is in the way
	Waiting []Pair   // the source is still being written
	Drifted []string // they are not due
	Extra   []*Local // the source lacks them
	Closed  []string // directories that gain no permissions, because they contain any of the above

	Unowned []string // identical files that are not the sender's, so it cannot update them
	Same    int      // the number of files that have the right content
}

// NewPlan compares a copy with its source. local must be sorted by name, and contain the parents of its entries.
func NewPlan(source Listing, local []Local, policy *Policy) *Plan {
	p := &planner{
		Plan: Plan{Dirs: map[string]*Entry{}}, Policy: policy, source: source,
		content: map[Digest]string{}, stays: map[string]bool{}, isHeld: map[string]bool{}, inTheWay: map[string]Action{},
	}
	pairs, surplus := match(source, local)
	for _, l := range slices.Backward(surplus) {
		p.addSurplus(l)
	}
	for i := range local {
		// A sender must not learn what the user's files, or those of others, contain.
		if l := &local[i]; l.IsCopy() && p.content[l.Digest] == "" && !p.Ignores(l.Name, false) {
			p.content[l.Digest] = l.Name
		}
	}
	for _, pair := range pairs {
		p.addEntry(pair)
	}
	p.keepNeeded()
	for _, pair := range slices.Backward(pairs) {
		if pair.Kind == Dir && pair.Old != nil && pair.Old.Kind == Dir && !p.Ignores(pair.Name, true) {
			p.addModes(pair)
		}
	}
	return &p.Plan
}

type planner struct {
	Plan
	*Policy
	source   Listing
	content  map[Digest]string // a copy with each digest
	stays    map[string]bool   // the directories of the copy that keep an entry
	isHeld   map[string]bool   // those that keep something, at any depth, which is not as in the source
	inTheWay map[string]Action // for a name of the source, what must happen to the obstacle there
	lost     map[string]bool   // the directories of the source below which a disk is missing
}

// match pairs the entries by name. surplus has the local ones that the source lacks, or has as another kind.
func match(source Listing, local []Local) (pairs []Pair, surplus []*Local) {
	pairs = make([]Pair, len(source))
	next := 0
	for i := range source {
		pairs[i].Entry = &source[i]
		for ; next < len(local) && local[next].Name <= source[i].Name; next++ {
			l := &local[next]
			isFile := l.Kind == File || l.Kind == Gone
			if l.Name == source[i].Name {
				pairs[i].Old = l
			}
			if isSameKind := l.Kind == source[i].Kind || (isFile && source[i].Kind.HasContent()); pairs[i].Old != l || !isSameKind || l.Kind == Unknown {
				surplus = append(surplus, l)
			}
		}
	}
	for ; next < len(local); next++ {
		surplus = append(surplus, &local[next])
	}
	return pairs, surplus
}

// nearest returns the entry of the source at or above a name.
func (p *planner) nearest(name string) *Entry {
	for ; name != ""; name = Parent(name) {
		if e := p.source.Get(name); e != nil {
			return e
		}
	}
	return &p.source[0]
}

// hold keeps the directories of a name from gaining permissions.
func (p *planner) hold(name string) {
	for name != "" && !p.isHeld[Parent(name)] {
		name = Parent(name)
		p.isHeld[name] = true
	}
}

// addSurplus decides about an entry that the source lacks. Those in a directory must have been added before it.
func (p *planner) addSurplus(l *Local) {
	above := p.nearest(l.Name)
	isIgnored := above.Kind == Unknown || p.Ignores(l.Name, l.Kind == Dir)
	isObstacle := above.Kind != Unknown && (above.Name == l.Name || above.Kind != Dir)
	switch {
	case l.Kind == Gone:
		if !isIgnored && p.IsDue(l.Name) {
			p.Delete = append(p.Delete, Removal{l, Delete})
		}
		return
	case isObstacle:
		p.addObstacle(l, above, isIgnored)
		return
	case isIgnored:
	case p.removes(l, above):
		return
	}
	p.stays[Parent(l.Name)] = true
	p.hold(l.Name)
}

// removes adds the removal of a surplus entry if there is one, or else notes that it stays.
func (p *planner) removes(l *Local, above *Entry) bool {
	action := p.surplus(l)
	if l.Kind == Dir {
		if p.stays[l.Name] {
			return false
		}
		action = Keep
		if (l.Owner == Own || p.Exact) && !l.IsPinned && !p.lost[above.Name] {
			action = Delete
		}
	}
	if l.LostDisk != "" {
		if p.lost == nil {
			p.lost = map[string]bool{}
		}
		p.lost[above.Name] = true
	}
	switch {
	case action == Keep:
		p.Extra = append(p.Extra, l)
	case !p.IsDue(l.Name):
		p.Drifted = append(p.Drifted, l.Name)
	default:
		p.Delete = append(p.Delete, Removal{l, action})
		return true
	}
	return false
}

// addObstacle adds an entry that has the name of wanted, or is below that name. The sender's copies there are
// deleted, and the rest is moved as a whole. If anything must stay, nothing is changed.
func (p *planner) addObstacle(l *Local, wanted *Entry, isIgnored bool) {
	action := p.obstacle(l, false)
	if l.Kind == Dir && (l.Owner == Own || (action == Keep && !l.IsPinned)) {
		action = Delete // It is empty by then, so nothing is lost.
	}
	if isIgnored || !p.IsDue(wanted.Name) || wanted.Kind == Fresh || p.Ignores(wanted.Name, wanted.Kind == Dir) {
		action = Keep
	}
	whole, hasOthers := p.inTheWay[wanted.Name]
	if !hasOthers || (whole != Keep && action != Delete) {
		whole = action
	}
	p.inTheWay[wanted.Name] = whole
	switch {
	case l.Name == wanted.Name && whole == Keep:
		p.Clear = slices.DeleteFunc(p.Clear, func(r Removal) bool {
			_, isBelow := Below(l.Name, r.Name)
			return isBelow
		})
	case l.Name == wanted.Name:
		p.Clear = append(p.Clear, Removal{l, whole})
	case action == Delete:
		p.Clear = append(p.Clear, Removal{l, Delete})
	}
}

// obstacleOf returns what happens to the obstacle at or above a name, if there is one.
func (p *planner) obstacleOf(name string) (_ Action, exists bool) {
	for ; len(p.inTheWay) > 0; name = Parent(name) {
		if action, exists := p.inTheWay[name]; exists || name == "" {
			return action, exists
		}
	}
	return Keep, false
}

// addEntry decides about an entry of the source.
func (p *planner) addEntry(pair Pair) {
	e, l := pair.Entry, pair.Old
	isPresent := l != nil && (l.Kind == e.Kind || e.Kind.HasContent()) && l.Digest == e.Digest
	obstacle, hasObstacle := p.obstacleOf(e.Name)
	switch {
	case e.Kind == Unknown || p.Ignores(e.Name, e.Kind == Dir):
	case isPresent && e.Kind == Dir:
	case isPresent:
		p.addIdentical(pair)
	case !p.IsDue(e.Name):
		p.Drifted = append(p.Drifted, e.Name)
		p.holdIfThere(pair)
	case e.Kind != Dir && p.mustWait(pair):
		p.Waiting = append(p.Waiting, pair)
		p.holdIfThere(pair)
	case hasObstacle && obstacle == Keep:
		p.block(pair)
	case e.Kind == Dir:
		if !p.hasEntries(e.Name) { // Any other one is created for them.
			p.Put = append(p.Put, Put{Entry: e, Old: l, NeedsClear: hasObstacle})
		}
	case l != nil && l.Kind == File:
		p.replace(pair)
	default:
		p.Put = append(p.Put, Put{e, l, p.content[e.Digest], hasObstacle})
	}
}

func (p *planner) hasEntries(dir string) bool {
	below := p.source[1:]
	if dir != "" {
		below = p.source.within(dir)
	}
	return slices.ContainsFunc(below, func(e Entry) bool { return e.Kind == File || e.Kind == Dir })
}

func (p *planner) holdIfThere(pair Pair) {
	if pair.Old != nil && pair.Old.Kind != Gone {
		p.hold(pair.Name)
	}
}

func (p *planner) block(pair Pair) {
	p.Blocked = append(p.Blocked, pair)
	p.hold(pair.Name)
}

// mustWait reports whether a version that may be incomplete is to be skipped.
func (p *planner) mustWait(pair Pair) bool {
	e, l := pair.Entry, pair.Old
	_, hasObstacle := p.inTheWay[e.Name]
	switch {
	case e.Kind == File:
		return false
	case p.Growth == Settled || (hasObstacle && e.Kind == Fresh):
		return true
	case p.content[e.Digest] != "":
		return false // Another file has had this content.
	case e.Kind == Fresh:
		return true
	}
	mayBePrefix := l == nil || l.Kind != File || (l.IsCopy() && l.Size < e.Size)
	return p.Growth == Appended && !mayBePrefix
}

// replace decides about a file that has other content in the copy.
func (p *planner) replace(pair Pair) {
	e, l := pair.Entry, pair.Old
	action := p.obstacle(l, !e.IsLink() && !l.IsLink())
	switch action {
	case Keep:
		p.block(pair)
		return
	case SetAside, Rename:
		p.Clear = append(p.Clear, Removal{l, action})
	case Delete: // The new version replaces it atomically.
	}
	p.Put = append(p.Put, Put{e, l, p.content[e.Digest], action != Delete})
}

func (p *planner) addIdentical(pair Pair) {
	e, l := pair.Entry, pair.Old
	p.Same++
	if l.Kind == Gone {
		return
	}
	isOwn := l.Owner == Own || (l.Owner == Yielded && p.TakesOver)
	if !isOwn {
		p.Unowned = append(p.Unowned, e.Name)
	}
	hasOtherTime := p.HasTimes && l.ModTime != e.ModTime
	isOutdated := isOwn && (!l.IsCopy() || l.Mark != Marked || l.LostDisk != "" || hasOtherTime || p.hasOtherGroup(pair))
	if (isOutdated || p.ModeOf(e, l) != l.Mode) && p.IsDue(e.Name) {
		p.Touch = append(p.Touch, pair)
	}
}

// keepNeeded spares the surplus files whose content has yet to reach its new name.
func (p *planner) keepNeeded() {
	isNeeded := map[Digest]bool{}
	for _, pair := range slices.Concat(p.Blocked, p.Waiting) {
		isNeeded[pair.Digest] = pair.Kind != Dir
	}
	p.Delete = slices.DeleteFunc(p.Delete, func(r Removal) bool {
		isKept := r.Kind == File && isNeeded[r.Digest]
		if isKept {
			p.Extra = append(p.Extra, r.Local)
			p.hold(r.Name)
		}
		return isKept
	})
}

// ownerBits are the permissions that the owner of a directory always has.
const ownerBits fs.FileMode = 0o700

// addModes decides about the permissions of an existing directory. It loses them first, and gains them last.
func (p *planner) addModes(pair Pair) {
	e, l := pair.Entry, pair.Old
	wanted := p.ModeOf(e, l)
	gains := wanted&^l.Mode&^ownerBits != 0
	if gains || p.hasOtherGroup(pair) {
		p.Dirs[e.Name] = &Entry{Name: e.Name, Kind: Dir, Mode: l.Mode & wanted, Group: l.Group}
	}
	if !p.IsDue(e.Name) {
		return
	}
	if l.Mode&^wanted != 0 || (!gains && wanted != l.Mode) {
		p.Restrict = append(p.Restrict, *cmp.Or(p.Dirs[e.Name], e))
	}
	switch {
	case gains && p.isHeld[e.Name]:
		p.Closed = append(p.Closed, e.Name)
	case (gains || p.hasOtherGroup(pair)) && !p.isHeld[e.Name]:
		p.Open = append(p.Open, pair)
	}
}

func (p *planner) hasOtherGroup(pair Pair) bool {
	return p.HasGroups && pair.Old.Owner == Own && pair.Old.Group != pair.Group && !pair.IsLink()
}
