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
	Mark     []*Entry  // the sender's directories that lack the mark of this mirror, or of their disk
	Restrict []*Entry  // directories that lose permissions
	Clear    []Removal // entries whose place the source needs, each directory after its entries
	Put      []Put
	Touch    []Pair    // files that need another mode, time or receipt
	Delete   []Removal // entries that the source lacks, each directory after its entries
	Open     []Pair    // directories that gain permissions or change their group, each after those in it

	// Dirs has the permissions that each directory may have until Open, if those of its source are too many.
	Dirs map[string]*Entry

	// IsHeld has the directories that keep something, at any depth, which is not as in the source.
	IsHeld map[string]bool

	// What stays different.
	Blocked []Pair   // something is in the way
	Waiting []Pair   // the source is still being written
	Drifted []string // they are not due
	Extra   []*Local // the source lacks them
	Needed  []*Local // the source lacks them, but an entry that is Blocked or Waiting has their content
	Unowned []string // identical files that are not the sender's, so it cannot update them
	Closed  []string // directories that gain no permissions, because they contain any of the above or an ignored name

	Same int // the number of files that have the right content

	implied map[string]*Entry // the missing directories that are created for their entries
}

// NewPlan compares a copy with its source. local must be sorted by name, and contain the parents of its entries.
func NewPlan(source Listing, local []Local, policy *Policy) *Plan {
	p := &planner{
		Plan: Plan{Dirs: map[string]*Entry{}, IsHeld: map[string]bool{}, implied: map[string]*Entry{}}, Policy: policy, source: source,
		content: map[Digest]string{}, inTheWay: map[string]Action{},
		isNeeded: map[string]bool{}, stays: map[string]bool{}, isEmptied: map[string]bool{},
	}
	pairs, unmatched := match(source, local)
	p.findContent(pairs, local)
	for _, l := range slices.Backward(unmatched) {
		if wanted := p.obstructedBy(l); wanted != nil {
			p.addObstacle(l, wanted)
		}
	}
	for _, pair := range pairs {
		p.addEntry(pair)
	}
	for _, l := range slices.Backward(unmatched) {
		switch {
		case !p.isSurplus(l):
		case p.removes(l):
			p.isEmptied[Parent(l.Name)] = true
		case l.Kind != Gone:
			p.stays[Parent(l.Name)] = true
			p.Hold(l.Name)
		}
	}
	for _, pair := range slices.Backward(pairs) {
		if pair.Kind == Dir && pair.isPresent() && !p.Ignores(pair.Name, true) {
			p.addDir(pair)
		}
	}
	return &p.Plan
}

type planner struct {
	Plan
	*Policy
	source    Listing
	content   map[Digest]string // for each digest that the copy lacks under some name, a copy that has it, or ""
	inTheWay  map[string]Action // for a name of the source, what must happen to the obstacle there
	isNeeded  map[string]bool   // the copies whose content cannot reach its new name yet
	stays     map[string]bool   // the directories of the copy that keep an entry
	isEmptied map[string]bool   // those that lose an entry
}

// isPresent reports whether the copy has the directory, or the content of the file.
func (p Pair) isPresent() bool {
	if p.Old == nil || p.Kind == Unknown {
		return false
	}
	return p.Old.Digest == p.Digest && (p.Kind == Dir) == (p.Old.Kind == Dir)
}

// findContent finds the copies that have content which is missing under another name. It reads only the sender's
// own, because a sender must not learn what other files contain.
func (p *planner) findContent(pairs []Pair, local []Local) {
	for _, pair := range pairs {
		if pair.Size > 0 && !pair.isPresent() { // Any file is empty while it is being rewritten.
			p.content[pair.Digest] = ""
		}
	}
	for i := range local {
		l := &local[i]
		if found, isWanted := p.content[l.Digest]; isWanted && found == "" && l.IsCopy() && !p.Ignores(l.Name, false) {
			p.content[l.Digest] = l.Name
		}
	}
}

// match pairs the entries by name. unmatched has the local ones that the source lacks, or has as another kind.
func match(source Listing, local []Local) (pairs []Pair, unmatched []*Local) {
	pairs = make([]Pair, len(source))
	for i := range source {
		pairs[i].Entry = source[i]
	}
	at := 0
	for i := range local {
		l := &local[i]
		for at < len(source) && source[at].Name < l.Name {
			at++
		}
		if at < len(source) && source[at].Name == l.Name {
			pairs[at].Old = l
			if kind := source[at].Kind; (l.Kind == Dir && kind == Dir) || ((l.Kind == File || l.Kind == Gone) && kind.HasContent()) {
				continue
			}
		}
		unmatched = append(unmatched, l)
	}
	return pairs, unmatched
}

// nearest returns the entry of the source at or above a name.
func (p *planner) nearest(name string) *Entry {
	for ; name != ""; name = Parent(name) {
		if e := p.source.Get(name); e != nil {
			return e
		}
	}
	return p.source[0]
}

// obstructedBy returns the entry of the source that needs the place of an unmatched one, or nil.
func (p *planner) obstructedBy(l *Local) *Entry {
	if above := p.nearest(l.Name); l.Kind != Gone && above.Kind != Unknown && (above.Name == l.Name || above.Kind != Dir) {
		return above
	}
	return nil
}

// isSurplus reports whether an unmatched entry is not cleared as an obstacle, and is only something that the source
// lacks. That includes the entries of a directory that blocks a file.
func (p *planner) isSurplus(l *Local) bool {
	wanted := p.obstructedBy(l)
	return wanted == nil || (wanted.Name != l.Name && p.inTheWay[wanted.Name] == Keep && p.mayStore(wanted))
}

// mayStore reports whether this round may make room for an entry.
func (p *planner) mayStore(e *Entry) bool {
	return !p.Ignores(e.Name, e.Kind == Dir) && p.IsDue(e.Name) && !p.mustWait(Pair{Entry: e})
}

// Hold keeps the directories of a name from gaining permissions.
func (p *Plan) Hold(name string) {
	for name != "" && !p.IsHeld[Parent(name)] {
		name = Parent(name)
		p.IsHeld[name] = true
	}
}

// removes adds the removal of an entry that the source lacks, or reports that it stays. Those in a directory must
// come before it.
func (p *planner) removes(l *Local) bool {
	above, action := p.nearest(l.Name), Delete
	switch {
	case above.Kind == Unknown || p.Ignores(l.Name, l.Kind == Dir) || p.stays[l.Name]:
		return false
	case l.Kind == Gone && !p.IsDue(l.Name):
		return false
	case l.Kind != Gone:
		action = p.surplus(l, p.isEmptied[l.Name])
	}
	// What the mirror has delivered is not a hotfix. It may have left the source while its directory could not be seen.
	isDelivered := l.Owner == Own && (l.Kind == Dir || (l.IsCopy() && l.Mark == Marked))
	switch {
	case action == Keep || (l.Owner != Own && !p.IsDue(l.Name)): // The sender learns the names in Drifted.
		p.Extra = append(p.Extra, l)
	case !p.IsDue(l.Name) && !isDelivered:
		p.Drifted = append(p.Drifted, l.Name)
	case p.isNeeded[l.Name]:
		p.Needed = append(p.Needed, l)
	default:
		p.Delete = append(p.Delete, Removal{l, action})
		return true
	}
	return false
}

// addObstacle adds an entry that has the name of wanted, or is below that name. The sender's copies there are
// deleted, and the rest is moved as a whole. If anything must stay, nothing is cleared.
func (p *planner) addObstacle(l *Local, wanted *Entry) {
	action := p.obstacle(l, false)
	switch {
	case l.IsPinned || p.Ignores(l.Name, l.Kind == Dir) || !p.mayStore(wanted):
		action = Keep
	case l.Kind == Dir && !l.IsStranded() && (l.Owner == Own || (action == Keep && p.isEmptied[l.Name])):
		action = Delete // Only an empty one is, so nothing is lost.
	}
	p.isEmptied[Parent(l.Name)] = true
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
	obstacle, hasObstacle := p.obstacleOf(e.Name)
	switch {
	case e.Kind == Unknown || (e.Kind == Dir && pair.isPresent() && !p.Ignores(e.Name, true)):
	case p.Ignores(e.Name, e.Kind == Dir):
		p.skip(pair)
	case pair.isPresent():
		p.addIdentical(pair)
	case !p.IsDue(e.Name):
		p.Drifted = append(p.Drifted, e.Name)
		p.skip(pair)
	case p.mustWait(pair):
		p.Waiting = append(p.Waiting, pair)
		p.postpone(pair)
	case hasObstacle && obstacle == Keep:
		p.block(pair)
	case e.Kind == Dir && l == nil && p.hasEntries(e.Name):
		p.implied[e.Name] = e
	case e.Kind != Dir && l != nil && l.Kind == File:
		p.replace(pair)
	default:
		p.Put = append(p.Put, Put{e, l, p.content[e.Digest], hasObstacle})
	}
}

func (p *planner) hasEntries(dir string) bool {
	from, to := p.source.within(dir)
	return slices.ContainsFunc(p.source[from:to], func(e *Entry) bool {
		return (e.Kind == File || e.Kind == Dir) && !p.Ignores(e.Name, e.Kind == Dir)
	})
}

// skip notes that whatever has the name of an entry stays as it is.
func (p *planner) skip(pair Pair) {
	if pair.Old != nil && pair.Old.Kind != Gone {
		p.Hold(pair.Name)
	}
}

// postpone skips an entry that a later round may store, and keeps its content for that.
func (p *planner) postpone(pair Pair) {
	p.skip(pair)
	p.isNeeded[p.content[pair.Digest]] = true
}

func (p *planner) block(pair Pair) {
	p.Blocked = append(p.Blocked, pair)
	p.postpone(pair)
}

// mustWait reports whether an entry is a version that may be incomplete, and is to be skipped.
func (p *planner) mustWait(pair Pair) bool {
	e, l := pair.Entry, pair.Old
	switch {
	case e.Kind != Fresh && e.Kind != Growing:
		return false
	case p.Growth == Settled:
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
	action := p.obstacle(l, !e.IsLink() && !l.IsLink() && !l.WasLink)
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
		p.Hold(e.Name) // It may be more accessible than its source.
	}
	hasOtherTime := p.HasTimes && l.ModTime != e.ModTime
	isOutdated := isOwn && (!l.IsCopy() || l.Mark != Marked || l.LostDisk != "" || hasOtherTime || p.hasOtherGroup(pair))
	if (isOutdated || p.ModeOf(e, l) != l.Mode) && p.IsDue(e.Name) {
		p.Touch = append(p.Touch, pair)
	}
}

// ownerBits are the permissions that the owner of a directory always has.
const ownerBits fs.FileMode = 0o700

// addDir decides about an existing directory. It loses permissions first, and gains them last.
func (p *planner) addDir(pair Pair) {
	e, l := pair.Entry, pair.Old
	if l.Owner == Own && (l.Mark != Marked || l.IsStranded()) {
		p.Mark = append(p.Mark, e)
	}
	wanted := p.ModeOf(e, l)
	gains := wanted&^l.Mode&^ownerBits != 0
	if gains || p.hasOtherGroup(pair) {
		p.Dirs[e.Name] = &Entry{Name: e.Name, Kind: Dir, Mode: wanted & (l.Mode | ownerBits), Group: l.Group}
	}
	if !p.IsDue(e.Name) {
		return
	}
	if wanted&(l.Mode|ownerBits) != l.Mode {
		p.Restrict = append(p.Restrict, cmp.Or(p.Dirs[e.Name], e))
	}
	switch {
	case gains && p.IsHeld[e.Name]:
		p.Closed = append(p.Closed, e.Name)
	case (gains || p.hasOtherGroup(pair)) && !p.IsHeld[e.Name]:
		p.Open = append(p.Open, pair)
	}
}

func (p *planner) hasOtherGroup(pair Pair) bool {
	return p.HasGroups && pair.Old.Owner == Own && pair.Old.Group != pair.Group && !pair.IsLink()
}
