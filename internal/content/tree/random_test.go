package tree

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// A generator makes small trees with few names and contents, so that those of two trees often collide.
type generator struct{ *rand.Rand }

// forSeeds checks a property for many seeds. It returns an error, or nil.
func forSeeds(t *testing.T, property func(g generator) error) {
	t.Helper()
	for seed := range long.Pick[uint64](1000, 50_000) {
		if err := property(generator{rand.New(rand.NewPCG(seed, 0))}); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

func pick[T any](g generator, from ...T) T { return from[g.IntN(len(from))] }

func (g generator) oneIn(n int) bool { return g.IntN(n) == 0 }

// segment returns a part of a name. "a.b" and "a0" come directly before and after the entries of "a".
func (g generator) segment() string { return pick(g, "a", "a", "a.b", "a0", "b") }

func (g generator) name() string {
	name := g.segment()
	for range g.IntN(3) {
		name += "/" + g.segment()
	}
	return name
}

// file returns a file with one of a few contents. Content 0 is empty, and 1 is a link.
func file(name string, content int) *Entry {
	e := &Entry{Name: name, Size: int64(content), Mode: 0o644, Digest: sha256.Sum256([]byte{byte(content)})}
	if content == 1 {
		e.Digest = treeentry.LinkDigest("x")
	}
	return e
}

func dir(name string) *Entry { return &Entry{Name: name, Kind: Dir, Mode: 0o755} }

func (g generator) entry(name string) *Entry {
	if name == "" || g.oneIn(3) {
		return &Entry{Name: name, Kind: Dir, Mode: pick[fs.FileMode](g, 0o755, 0o755, 0o700, 0o750, 0o705)}
	}
	e := file(name, g.IntN(6))
	e.Mode = pick[fs.FileMode](g, 0o644, 0o644, 0o600)
	e.ModTime = g.Int64N(2)
	return e
}

func areEqual(a, b Listing) bool {
	return slices.EqualFunc(a, b, func(a, b *Entry) bool { return *a == *b })
}

// isWithin reports whether name is top, or below it.
func isWithin(name, top string) bool {
	return top == "" || name == top || strings.HasPrefix(name, top+"/")
}

// edit returns a listing with some entries of l replaced, removed or added.
func (g generator) edit(l Listing, count int) Listing {
	entries := map[string]*Entry{"": g.entry("")}
	for _, e := range l {
		entries[e.Name] = new(*e)
	}
	for range count {
		e, isRemoved := g.entry(g.name()), len(l) > 0 && g.oneIn(3)
		if isRemoved || e.Kind != Dir {
			maps.DeleteFunc(entries, func(name string, _ *Entry) bool { return isWithin(name, e.Name) })
		}
		if isRemoved {
			continue
		}
		entries[e.Name] = e
		for name := Parent(e.Name); entries[name] == nil || entries[name].Kind != Dir; name = Parent(name) {
			entries[name] = dir(name)
		}
	}
	return slices.SortedFunc(maps.Values(entries), ByName)
}

func (g generator) listing() Listing { return g.edit(nil, g.IntN(9)) }

// unsettle makes some files of a source incomplete or unreadable.
func (g generator) unsettle(l Listing) {
	for i := range l {
		if l[i].Kind == File && g.oneIn(4) {
			if l[i].Kind = pick(g, Fresh, Growing, Unknown); l[i].Kind == Unknown {
				l[i] = &Entry{Name: l[i].Name, Kind: Unknown}
			}
		}
	}
}

// copyOf returns the copy that a mirror would have made of l.
func copyOf(l Listing) (local []Local) {
	for _, e := range l {
		local = append(local, Local{Entry: *e, Owner: Own, Mark: Marked})
	}
	return local
}

// disturb gives some entries of a copy another owner or history.
func (g generator) disturb(local []Local) {
	for i := range local {
		l := &local[i]
		if g.oneIn(3) {
			l.Owner = pick(g, User, User, Other, Yielded)
		}
		l.IsPinned = i > 0 && g.oneIn(30)
		l.Mark = pick(g, Marked, Marked, Marked, Unmarked, Foreign)
		l.IsModified = l.Kind != Dir && l.Owner != User && g.oneIn(6)
		switch choice := g.IntN(20); {
		case choice == 0:
			l.LostDisk = "lost"
		case l.Kind == Dir:
		case choice == 1:
			*l = Local{Name: l.Name, Kind: Unknown, IsPinned: l.IsPinned}
		case choice == 2:
			*l = Local{Name: l.Name, Kind: Gone, Owner: Own, Digest: pick(g, l.Digest, Digest{})}
		}
	}
}

// plainPolicy ignores nothing, and gives the sender no rights over the files of others.
func plainPolicy() *Policy {
	return &Policy{
		Unmarked: Delete, HasTimes: true,
		Ignores:     func(string, bool) bool { return false },
		IsDue:       func(string) bool { return true },
		SeesPrivate: func(string) bool { return false },
		ModeOf: func(e *Entry, l *Local) fs.FileMode {
			if l.Owner == Own {
				return e.Mode
			}
			return e.Mode & l.Mode
		},
	}
}

func (g generator) policy() *Policy {
	p := plainPolicy()
	p.Overwrite = g.oneIn(3)
	p.Exact = g.oneIn(4)
	p.SharesDirs = g.oneIn(2)
	p.TakesOver = g.oneIn(4)
	p.InTheWay = pick(g, Keep, SetAside, Rename)
	p.Unmarked = pick(g, Keep, Delete, SetAside)
	p.Growth = pick(g, Settled, Appended, Anything)
	if ignored, onlyDirs := g.name(), g.oneIn(2); g.oneIn(3) {
		p.Ignores = func(name string, isDir bool) bool {
			return isWithin(name, ignored) && (isDir || !onlyDirs || name != ignored)
		}
	}
	return p
}

func describe(source Listing, local []Local) string {
	var text strings.Builder
	for _, e := range source {
		fmt.Fprintf(&text, "\nsource %q: kind %d, content %d, mode %o", e.Name, e.Kind, e.Size, e.Mode)
	}
	for _, l := range local {
		fmt.Fprintf(&text, "\ncopy %q: kind %d, content %d, mode %o, owner %d, mark %d, modified %t, pinned %t %s",
			l.Name, l.Kind, l.Size, l.Mode, l.Owner, l.Mark, l.IsModified, l.IsPinned, l.LostDisk)
	}
	return text.String()
}
