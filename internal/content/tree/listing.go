package tree

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// A Digest is the SHA-256 of a file, or the treeentry.LinkDigest of a symbolic link.
type Digest = [32]byte

// Kind is the kind of an entry.
type Kind byte

// The kinds, as they appear in a page. Only a source has Fresh and Growing, and only a copy has Gone.
const (
	File    Kind = iota // or a symbolic link
	Fresh               // a file that has just been written, and may be incomplete
	Growing             // a file that keeps changing; the entry describes its first Size bytes
	Dir
	Unknown // unreadable, skipped, or neither a file nor a directory
	Gone    // only its receipt is left; it has a digest if an install command has removed it
)

// HasContent reports whether entries of this kind have a size, a time and a digest.
func (k Kind) HasContent() bool { return k < Dir }

// An Entry is one name in a tree.
type Entry struct {
	Name    string // slash-separated, below the top directory; "" is that directory itself
	Digest  Digest
	Size    int64
	ModTime int64  // see framing.FileTime
	Inode   uint64 // identifies the file that the source may serve; it is not sent
	Group   int
	Mode    fs.FileMode // permission bits
	Kind    Kind

	// IsFollowed means that the name is a link, which stands for the file that it leads to. It is not sent.
	IsFollowed bool
}

// IsLink reports whether the entry is a symbolic link.
func (e *Entry) IsLink() bool { return treeentry.IsLink(e.Digest) }

// A Listing describes a tree. It is sorted by name, and contains the parents of all its entries. Those are never
// modified, so the listings before and after a change share most of them.
type Listing []*Entry

func isEqual(a, b *Entry) bool { return a == b || *a == *b }

// Parent returns the directory of a name. The top directory is its own parent.
func Parent(name string) string { return name[:max(0, strings.LastIndexByte(name, '/'))] }

// Join returns the name of an entry in dir. Either may be "".
func Join(dir, name string) string {
	if dir == "" || name == "" {
		return dir + name
	}
	return dir + "/" + name
}

// Below returns name relative to dir, and reports whether it is dir or below it.
func Below(dir, name string) (rest string, ok bool) {
	if dir == "" || name == dir {
		return strings.TrimPrefix(name, dir), true
	}
	return strings.CutPrefix(name, dir+"/")
}

// Index returns the position that a name has or would have, and whether it is there.
func (l Listing) Index(name string) (i int, ok bool) {
	return slices.BinarySearchFunc(l, name, func(e *Entry, name string) int { return strings.Compare(e.Name, name) })
}

// Get returns the entry with a name, or nil.
func (l Listing) Get(name string) *Entry {
	if i, ok := l.Index(name); ok {
		return l[i]
	}
	return nil
}

// within returns the range of the entries below a directory.
func (l Listing) within(dir string) (from, to int) {
	if dir == "" {
		return min(1, len(l)), len(l)
	}
	from, _ = l.Index(dir + "/")
	to, _ = l.Index(dir + string('/'+1))
	return from, to
}

// ByName orders entries as in a Listing.
func ByName(a, b *Entry) int { return strings.Compare(a.Name, b.Name) }

// Replace returns a new listing in which entries take the place of some names and of everything below them.
// entries must be sorted, and replace any other entry that has one of their names.
func (l Listing) Replace(names []string, entries Listing) Listing {
	kept := slices.Clone(l)
	for _, name := range names {
		if i, ok := l.Index(name); ok {
			kept[i] = nil
		}
		from, to := l.within(name)
		clear(kept[from:to])
	}
	next, done := make(Listing, 0, len(l)+len(entries)), 0
	for _, e := range entries {
		i, isReplaced := l.Index(e.Name)
		next = append(append(next, kept[done:i]...), e)
		if done = i; isReplaced {
			done++
		}
	}
	return slices.DeleteFunc(append(next, kept[done:]...), func(e *Entry) bool { return e == nil })
}

// Changes returns the names whose entries differ between two listings, in order.
func Changes(a, b Listing) (names []string) {
	for len(a)+len(b) > 0 {
		switch {
		case len(a) > 0 && len(b) > 0 && (a[0] == b[0] || a[0].Name == b[0].Name):
			if !isEqual(a[0], b[0]) {
				names = append(names, a[0].Name)
			}
			a = a[1:]
			b = b[1:]
		case len(b) == 0 || (len(a) > 0 && a[0].Name < b[0].Name):
			names = append(names, a[0].Name)
			a = a[1:]
		default:
			names = append(names, b[0].Name)
			b = b[1:]
		}
	}
	return names
}

// Tops returns those of the names that are not below another one, in order.
func Tops(names map[string]bool) (tops []string) {
	for name := range names { // in any order
		dir := Parent(name)
		for dir != "" && !names[dir] {
			dir = Parent(dir)
		}
		if name == "" || !names[dir] {
			tops = append(tops, name)
		}
	}
	slices.Sort(tops)
	return tops
}

// Scope returns the names that a plan for some changed names must cover, each with everything below it. Besides
// those, they are the unchanged files from which their content could be copied.
func (l Listing) Scope(changed map[string]bool) (tops []string) {
	scope, isWanted := map[string]bool{}, map[Digest]bool{}
	for name := range changed { // in any order
		scope[name] = true
		if e := l.Get(name); e != nil && e.Kind.HasContent() {
			isWanted[e.Digest] = true
		}
	}
	for i := 0; i < len(l) && len(isWanted) > 0; i++ {
		if e := l[i]; isWanted[e.Digest] && !changed[e.Name] {
			scope[e.Name] = true
			delete(isWanted, e.Digest)
		}
	}
	return Tops(scope)
}

// Select returns the part of the listing with some names, their parents, and everything below them.
// None of the names may be below another one.
func (l Listing) Select(tops []string) (part Listing) {
	if slices.Contains(tops, "") {
		return l
	}
	isSelected := map[string]bool{}
	for _, name := range tops {
		from, to := l.within(name)
		part = append(part, l[from:to]...)
		for ; !isSelected[name]; name = Parent(name) {
			isSelected[name] = true
			if e := l.Get(name); e != nil {
				part = append(part, e)
			}
		}
	}
	slices.SortFunc(part, ByName)
	return part
}
