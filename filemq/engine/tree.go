package engine

import (
	"cmp"
	"slices"
)

// tree contains a server's published files and deletions, by path and in the order in which they
// changed.
type tree struct {
	byPath map[string]*file
	log    []change
	rev    uint64 // revision of the last change
	live   int    // number of lines in log that are not superseded
	files  int    // number of paths that are not deleted
}

// file is the current state of a path. The pointer stays the same while the path is
// known, and rev changes with each state.
type file struct {
	entry Entry
	mount int
	rev   uint64
	// replaced is true if the content replaced an earlier version, which clients may have.
	replaced bool
}

// change is a line of the log. It is superseded if its file has changed again.
type change struct {
	rev  uint64
	file *file
}

func (l *change) superseded() bool { return l.file.rev != l.rev }

// set updates a path, and reports whether it has changed.
func (t *tree) set(mount int, e Entry) bool {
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
		f.entry = e
		return false
	default:
		f.replaced = !f.entry.Deleted
	}
	t.rev++
	f.entry, f.rev = e, t.rev
	t.log = append(t.log, change{t.rev, f})
	if len(t.log) > 2*t.live+64 {
		t.log = slices.DeleteFunc(t.log, func(l change) bool { return l.superseded() })
	}
	return true
}

// replace sets all files of a mount, and reports whether anything has changed. Files that
// are not in all were deleted.
func (t *tree) replace(mount int, all []Entry) bool {
	there := make(map[string]bool, len(all))
	changed := false
	for i := range all {
		there[all[i].Path] = true
		changed = t.set(mount, all[i]) || changed
	}
	for _, l := range slices.Clone(t.log) {
		f := l.file
		if l.superseded() || f.mount != mount || there[f.entry.Path] {
			continue
		}
		if f.entry.Deleted {
			t.forget(f) // the store has forgotten the deletion
			continue
		}
		changed = t.set(mount, Entry{Path: f.entry.Path, Deleted: true}) || changed
	}
	return changed
}

// forget removes a path.
func (t *tree) forget(f *file) {
	delete(t.byPath, f.entry.Path)
	t.live--
	f.rev = 0 // no line has this revision
}

// after returns the index of the first line after rev.
func (t *tree) after(rev uint64) int {
	i, _ := slices.BinarySearchFunc(t.log, rev+1, func(l change, rev uint64) int { return cmp.Compare(l.rev, rev) })
	return i
}
