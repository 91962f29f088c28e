package tree

import "io/fs"

// Mark says whether a mirror has created an entry, or found it identical to its source.
type Mark byte

// The marks.
const (
	Unmarked Mark = iota
	Marked        // this mirror has
	Foreign       // another one has
)

// A Local is an entry of a copy. The digest of a file is zero if the sender may not know it, or it cannot matter.
type Local struct {
	Entry
	Owner       Owner
	Mark        Mark
	IsModified  bool   // it differs from its receipt
	WasLink     bool   // its receipt is that of a link
	IsInherited bool   // HandOver has taken it from somebody else
	IsPinned    bool   // it cannot be moved, as a mount point cannot
	LostDisk    string // the tag of the disk that its source was on, if another one is there now
}

// IsCopy reports whether l is a file that the sender has delivered, and that nobody has modified.
func (l *Local) IsCopy() bool { return l.Kind == File && l.Owner == Own && !l.IsModified }

// IsStranded reports whether l is the sender's, and comes from a disk that the source no longer has.
func (l *Local) IsStranded() bool { return l.Owner == Own && l.LostDisk != "" }

// IsUnreadable reports whether l is a directory that could not be listed, or a file of the sender that could not be read.
func (l *Local) IsUnreadable() bool {
	return (l.Kind == Unknown && l.IsPinned) || (l.Kind == File && l.Owner == Own && l.Digest == Digest{})
}

// Action is what happens to an entry of a copy that the source does not want.
type Action byte

// The actions.
const (
	Keep     Action = iota
	Delete          // a directory is deleted only if it is empty
	SetAside        // move it to the copy's own directory
	Rename          // give it another name in its directory
)

// Growth says which versions of a Growing file a copy takes.
type Growth byte

// The kinds of growth.
const (
	Settled  Growth = iota // none
	Appended               // those that continue it
	Anything
)

// Policy is what the two ends of a mirror have agreed to. Its functions must not be nil.
type Policy struct {
	Overwrite  bool   // see MayReplace
	Exact      bool   // the user's files and modified copies are set aside wherever they differ from the source
	InTheWay   Action // for those of them whose place the source needs; never Delete
	KeepsUsers bool   // InTheWay applies only to modified copies
	Unmarked   Action // for the sender's copies that the source lacks, unless they are Marked
	SharesDirs bool   // the directories of all senders count as Own, as in a mesh without keys
	TakesOver  bool   // identical files that are Yielded become the sender's
	HasTimes   bool   // a copy follows a change of only the time
	HasGroups  bool   // and one of only the group
	Growth     Growth

	// MayHandOver means that a sender can get the entries of another. Otherwise, it can only adopt identical ones.
	MayHandOver bool

	// Ignores reports whether a name is excluded, or is not the sender's to publish. Nothing happens to it.
	Ignores func(name string, isDir bool) bool
	// SeesPrivate reports whether the sender may learn the name of an entry that another sender has delivered.
	SeesPrivate func(name string) bool
	// IsDue reports whether a name may be changed. Other differences are only reported, except missed deletions.
	IsDue func(name string) bool
	// ModeOf returns the permission bits that an existing entry should have.
	ModeOf func(source *Entry, has *Local) fs.FileMode
}

// MayName reports whether the sender may learn the name of an entry that its source lacks.
func (p *Policy) MayName(l *Local) bool {
	return l.Owner == Own && (!l.IsInherited || p.SeesPrivate(l.Name))
}

// surplus returns what happens to an entry that the source lacks. A directory is empty by then, and isEmptied means
// that the plan has removed its entries.
func (p *Policy) surplus(l *Local, isEmptied bool) Action {
	switch {
	case l.IsStranded() || l.IsPinned:
		return Keep
	case l.Kind == Dir:
		isSenders := l.Owner == Own && (!p.SharesDirs || l.Mark == Marked || isEmptied)
		if isSenders || (p.Exact && l.Owner == User) {
			return Delete
		}
	case l.IsCopy() && l.Mark != Marked:
		return p.Unmarked
	case l.IsCopy():
		return Delete
	case p.Exact && p.isUsers(l):
		return SetAside
	}
	return Keep
}

// isUsers reports whether l holds the user's work, and nothing of another sender.
func (p *Policy) isUsers(l *Local) bool {
	return !l.IsPinned && (l.Owner == User || (l.IsModified && l.Owner != Other))
}

// obstacle returns what happens to a file whose place the source needs. isSameKind means that it would be replaced
// by a regular file, and is one itself.
func (p *Policy) obstacle(l *Local, isSameKind bool) Action {
	switch {
	case l.IsStranded() && !isSameKind:
		return Keep
	case l.Kind == File && MayReplace(l.Owner, l.IsModified, p.Overwrite && isSameKind && !p.Exact):
		return Delete
	case !p.isUsers(l) || (p.KeepsUsers && l.Owner == User):
		return Keep
	case p.Exact:
		return SetAside
	}
	return p.InTheWay
}
