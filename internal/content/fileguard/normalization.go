package fileguard

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// Unicode has several encodings of a letter such as é. Most file systems treat them as different names. APFS
// treats them as equal, and HFS+ also lists each name in decomposed form, whichever form it was created with.
// Receipts always have the sender's spelling.

// IsASCII reports whether a name is ASCII, so that it has no other normalization forms.
func IsASCII(name string) bool {
	return !strings.ContainsFunc(name, func(r rune) bool { return r >= utf8.RuneSelf })
}

// AreEquivalent reports whether two names differ at most in their Unicode normalization.
func AreEquivalent(a, b string) bool { return a == b || norm.NFC.String(a) == norm.NFC.String(b) }

// IgnoresForm reports whether a name also exists in another normalization form. f may be nil.
func (f *Finder) IgnoresForm(name string) bool {
	other := norm.NFD.String(name)
	if other == name {
		other = norm.NFC.String(name)
	}
	if other == name || f == nil {
		return false
	}
	_, err := f.Lstat(other)
	return err == nil
}

// IsSameEntry reports whether two equivalent names lead to one directory entry. f may be nil.
func (f *Finder) IsSameEntry(a, b string) bool {
	if f == nil {
		return false
	}
	first, errA := f.Lstat(a)
	second, errB := f.Lstat(b)
	switch {
	case errA != nil || errB != nil:
		return false
	case os.SameFile(first, second) && (first.IsDir() || !disk.HasHardLinks(first)):
		return true
	case first.Size() != second.Size() || !first.ModTime().Equal(second.ModTime()):
		return false
	}
	// They may be hard links, or a FUSE driver may have given each spelling an inode number.
	for a != b {
		if path.Base(a) != path.Base(b) && f.isListed(a) && f.isListed(b) {
			return false
		}
		a = path.Dir(a)
		b = path.Dir(b)
	}
	return true
}

// isListed reports whether a directory lists a name with exactly this spelling, or cannot be read.
func (f *Finder) isListed(name string) bool {
	names, err := f.Names(path.Dir(name))
	return err != nil || slices.Contains(names, path.Base(name))
}

// Names returns the names that a directory lists. Unlike fs.ReadDir, it does not look up each of them.
func (f *Finder) Names(dir string) ([]string, error) {
	file, err := f.root.Open(filepath.FromSlash(dir))
	if err != nil {
		return nil, err
	}
	defer file.Close() // opened read-only
	return file.Readdirnames(0)
}

// SpellingOf returns the name of the receipt for an entry that its directory has listed, or else that name.
func (s *Receipts) SpellingOf(listed string) string {
	if !s.Get(listed).IsTombstone() || !s.finder.IgnoresForm(listed) || s.IsDir(listed) {
		return listed
	}
	found := norm.NFC.String(listed)
	if s.Get(found).IsTombstone() { // The sender may have mixed the forms.
		all := s.log.Keys("")
		i := slices.IndexFunc(all, func(name string) bool { return norm.NFC.String(name) == found })
		if i < 0 {
			return listed
		}
		found = all[i]
	}
	if !s.finder.IsSameEntry(found, listed) {
		return listed
	}
	return found
}
