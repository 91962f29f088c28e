package mirror

import (
	"iter"
	"slices"
	"strings"
)

// Kind is what a source has under a name.
type Kind int

// The kinds of entries.
const (
	Unknown Kind = iota // unreadable, skipped or still changing
	Absent              // its directory was read completely, and lacks it
	Dir
	file
)

// Source describes the tree that is mirrored.
type Source struct {
	// Digest returns the SHA-256 in hex of a file or link that is being sent, and otherwise "".
	Digest func(name string) string
	// Other returns the kind of a name, or Unknown for a file or link. It is asked only if the parents are directories.
	Other func(name string) Kind
	// Excludes reports whether the user has excluded a name, or one of its parents.
	Excludes func(name string, isDir bool) bool

	Disks   Disks // includes those that were unmounted while the sender was running
	Mounted Disks // only those that were mounted while the source was read
}

// A Change is what a receiver must do, in the order of the fields. The name of a directory ends with a slash.
type Change struct {
	Mark   []string `json:"mark,omitempty"`   // copies that are identical to their source
	Clear  []string `json:"clear,omitempty"`  // entries of the source whose place is taken by copies of the other kind
	Delete []string `json:"delete,omitempty"` // files first, and each directory after those in it
}

// A Plan is the result of comparing copies with their source.
type Plan struct {
	Change
	// These are the files that stay although the source lacks them.
	Leftovers []string // they are modified, or not marked
	Unmounted []Copy   // another disk is now where their originals were
}

// NewPlan decides what happens to each copy. It is fastest if the directories come last.
func NewPlan(src *Source, copies iter.Seq[Copy]) Plan {
	p := planner{src: src, isDir: map[string]bool{".": true}, isBlocked: map[string]bool{}}
	for c := range copies {
		p.add(&c)
	}
	slices.Sort(p.dirs)
	slices.Reverse(p.dirs)
	p.Delete = append(p.Delete, p.dirs...)
	slices.Sort(p.Leftovers)
	for successor, isBlocked := range p.isBlocked { // in any order
		if !isBlocked {
			p.Clear = append(p.Clear, successor)
		}
	}
	slices.Sort(p.Clear)
	return p.Plan
}

type planner struct {
	Plan
	src       *Source
	dirs      []string        // to delete
	isDir     map[string]bool // the known directories of the source
	isBlocked map[string]bool // for each candidate for Clear, whether a copy that must stay is in its place
}

func (p *planner) add(c *Copy) {
	isDir := c.State == Directory
	if digest := p.src.Digest(c.Name); digest != "" && !isDir {
		for dir := parent(c.Name); !p.isDir[dir]; dir = parent(dir) {
			p.isDir[dir] = true
		}
		if digest == c.SHA256 {
			p.mark(c, c.Name)
		}
		return
	}

	switch at, kind := p.lookUp(c.Name); {
	case kind == Dir && isDir:
		p.mark(c, c.Name+"/")
	case kind == Dir && !p.src.Excludes(at, true):
		p.addSurplus(c, at+"/")
	case kind == file:
		p.addSurplus(c, at)
	case kind == Absent:
		p.addSurplus(c, "")
	}
}

func (p *planner) mark(c *Copy, name string) {
	if c.Disk != p.src.Disks.Of(c.Name) {
		p.Mark = append(p.Mark, name)
	}
}

// lookUp returns the first part of a name that is not a directory in the source, or else the whole name.
func (p *planner) lookUp(name string) (at string, kind Kind) {
	if p.isDir[name] {
		return name, Dir
	}
	if at, kind := p.lookUp(parent(name)); kind != Dir {
		return at, kind
	}
	switch kind = p.src.Other(name); {
	case kind == Dir: // A file that it has replaced may still be published.
		p.isDir[name] = true
	case p.src.Digest(name) != "":
		kind = file
	}
	return name, kind
}

// addSurplus adds a copy that the source lacks. successor is the entry that needs its place, or "".
func (p *planner) addSurplus(c *Copy, successor string) {
	isDir := c.State == Directory
	isExcluded := p.src.Excludes(c.Name, isDir)
	isMarked := c.Disk != ""
	isUnmounted := isMarked && c.Disk != p.src.Mounted.Of(c.Name)
	if successor != "" && c.State != Removed {
		p.isBlocked[successor] = p.isBlocked[successor] || isExcluded || isUnmounted
	}
	mayGo := isMarked && !isUnmounted && c.State != Modified
	switch {
	case isExcluded:
	case mayGo && isDir:
		p.dirs = append(p.dirs, c.Name+"/")
	case mayGo:
		p.Delete = append(p.Delete, c.Name)
	case isDir, c.State == Removed: // There is nothing to report.
	case isUnmounted:
		p.Unmounted = append(p.Unmounted, *c)
	case successor == "": // Otherwise, it is cleared away, or the successor fails.
		p.Leftovers = append(p.Leftovers, c.Name)
	}
}

// A Result is what a receiver has made of a Change.
type Result struct {
	Deleted int    `json:"deleted,omitempty"` // files and links
	Kept    int    `json:"kept,omitempty"`    // those that turned out to be modified
	Failure string `json:"failure,omitempty"` // the first one
}

// Loss returns how many of the files in copies the plan deletes, and how many there are. Hidden ones count only if
// there are no others, because a directory such as .git can outnumber what the user knows of.
func (p *Plan) Loss(copies iter.Seq[Copy]) (deleted, all int) {
	isDeleted := make(map[string]bool, len(p.Delete))
	for _, name := range p.Delete {
		isDeleted[name] = true
	}
	var visible, hidden struct{ deleted, all int }
	for c := range copies {
		if c.State == Directory || c.State == Removed {
			continue
		}
		count := &visible
		if strings.HasPrefix(c.Name, ".") || strings.Contains(c.Name, "/.") {
			count = &hidden
		}
		count.all++
		if isDeleted[c.Name] {
			count.deleted++
		}
	}
	if visible.all == 0 {
		return hidden.deleted, hidden.all
	}
	return visible.deleted, visible.all
}
