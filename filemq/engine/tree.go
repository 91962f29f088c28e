package engine

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// tree contains a server's published files and deletions, by path and in the order in which they
// changed.
type tree struct {
	options *verdict.Options // those of the server
	byPath  map[string]*file
	dirs    map[string]*file // empty directories, which are removed only by replace
	log     []change
	rev     uint64 // revision of the last change
	live    int    // number of paths in byPath
	files   int    // number of paths that are not deleted
}

// file is the current state of a path. The pointer stays the same while the path is
// known, and rev changes with each state.
type file struct {
	entry Entry
	mount int
	rev   uint64
	// modesRev is the revision at which only the modes have changed since rev, or 0.
	modesRev uint64
	// replaced is true if the content replaced an earlier version, which clients may have.
	replaced bool
}

// change is a line of the log. It is superseded if its file has changed again.
type change struct {
	rev     uint64
	file    *file
	isModes bool // the content has not changed
}

func (l *change) superseded() bool { return l.file.rev != l.rev && l.file.modesRev != l.rev }

// set updates a path, and reports whether it has changed.
func (t *tree) set(mount int, e Entry) bool {
	if e.isDir() {
		if t.dirs[e.Path] == nil {
			t.dirs[e.Path] = &file{mount: mount}
		}
		return t.setModes(t.dirs[e.Path], e)
	}
	f := t.byPath[e.Path]
	t.files += int(bit(!e.Deleted)) - int(bit(f != nil && !f.entry.Deleted))
	switch {
	case f == nil:
		f = &file{mount: mount}
		t.byPath[e.Path] = f
		t.live++
	case f.entry.Deleted && e.Deleted, f.entry.SameContent(&e):
		// A new timestamp alone does not justify resending the content. Cache lists do not include
		// timestamps either.
		return t.setModes(f, e)
	default:
		f.replaced = !f.entry.Deleted
	}
	t.rev++
	f.entry = e
	f.rev = t.rev
	f.modesRev = 0
	t.append(change{rev: t.rev, file: f})
	t.observe(f)
	return true
}

// setModes updates an entry whose content is unchanged, and reports whether its modes or, in a whole
// tree, its time have changed.
func (t *tree) setModes(f *file, e Entry) bool {
	isTouched := t.options.Archive && !e.Deleted && !f.entry.ModTime.Equal(e.ModTime)
	hasChanged := f.entry.Modes != e.Modes || isTouched
	f.entry = e
	if hasChanged {
		t.rev++
		f.modesRev = t.rev
		t.append(change{rev: t.rev, file: f, isModes: true})
	}
	return hasChanged
}

// append adds a line to the log. Each path has at most two lines that are not superseded.
func (t *tree) append(l change) {
	t.log = append(t.log, l)
	if len(t.log) > 3*(t.live+len(t.dirs))+64 {
		t.log = slices.DeleteFunc(t.log, func(l change) bool { return l.superseded() })
	}
}

// replace sets all files of a mount, and reports whether anything has changed. Files that
// are not in all were deleted. Such directories are no longer sent, but FILEMQ cannot delete them.
func (t *tree) replace(mount int, all []Entry) bool {
	isFile, isDir := make(map[string]bool, len(all)), map[string]bool{}
	changed := false
	for i := range all {
		if all[i].isDir() {
			isDir[all[i].Path] = true
		} else {
			isFile[all[i].Path] = true
		}
		changed = t.set(mount, all[i]) || changed
	}
	for _, l := range slices.Clone(t.log) {
		switch f := l.file; {
		case l.superseded() || f.mount != mount:
		case t.dirs[f.entry.Path] == f && !isDir[f.entry.Path]:
			delete(t.dirs, f.entry.Path)
			f.modesRev = 0
		case l.isModes || isFile[f.entry.Path]:
		case f.entry.Deleted:
			t.forget(f) // the store has forgotten the deletion
		default:
			changed = t.set(mount, Entry{Path: f.entry.Path, Deleted: true}) || changed
		}
	}
	return changed
}

// forget removes a path.
func (t *tree) forget(f *file) {
	delete(t.byPath, f.entry.Path)
	t.live--
	f.rev = 0 // no line has this revision
	f.modesRev = 0
}

// after returns the index of the first line after rev.
func (t *tree) after(rev uint64) int {
	i, _ := slices.BinarySearchFunc(t.log, rev+1, func(l change, rev uint64) int { return cmp.Compare(l.rev, rev) })
	return i
}
