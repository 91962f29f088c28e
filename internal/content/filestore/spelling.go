package filestore

import (
	"path"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// spellings looks up the exact spelling of names on a file system that ignores case or normalization. A claimed
// spelling counts as listed: see form. It caches each directory listing until forget is called.
type spellings struct {
	store  *Store
	listed map[string]map[string]bool // the names in each directory; nil if it cannot be read
}

// forget drops what was read.
func (s *spellings) forget() { s.listed = nil }

// in returns the names in a directory, or nil if it cannot be read.
func (s *spellings) in(dir string) map[string]bool {
	names, known := s.listed[dir]
	if known || s.store.files.root == nil {
		return names
	}
	if listed, err := s.store.files.finder.Names(dir); err == nil {
		names = make(map[string]bool, len(listed))
		for _, base := range listed {
			names[path.Base(s.store.claimedName(path.Join(dir, base)))] = true
		}
	}
	if s.listed == nil {
		s.listed = map[string]map[string]bool{}
	}
	s.listed[dir] = names
	return names
}

// exact reports whether all segments of a name are listed with this spelling. A directory that cannot
// be read counts as listing them.
func (s *spellings) exact(name string) bool {
	dir := "."
	for segment := range strings.SplitSeq(name, "/") {
		if names := s.in(dir); names != nil && !names[segment] {
			return false
		}
		dir = path.Join(dir, segment)
	}
	return true
}

// differs reports whether a name resolves to an entry that is spelled differently. It reads no directory
// on a file system that compares names as bytes.
func (s *spellings) differs(name string) bool {
	files := s.store.files
	return (files.ignoresCase(name) || files.finder.IgnoresForm(name)) && !s.exact(name)
}

// IsMisspelled reports whether a name leads to an entry whose name differs in case, or that a sender has
// delivered in another normalization form.
func (s *Store) IsMisspelled(name string) bool {
	names := &spellings{store: s}
	if !names.differs(name) {
		return false
	}
	listed := names.actual(name)
	isUnclaimedForm := fileguard.AreEquivalent(listed, name) && names.exact(listed) && s.checkClaims(name) == nil
	return !isUnclaimedForm
}

// actual returns a name with the spelling that the directories list. Missing segments stay as they are.
func (s *spellings) actual(name string) string {
	found := "."
	for segment := range strings.SplitSeq(name, "/") {
		found = path.Join(found, spelledIn(s.in(found), segment))
	}
	return found
}

// spelledIn returns the element of names that equals segment ignoring case and normalization, or segment
// if there is none.
func spelledIn(names map[string]bool, segment string) string {
	if names[segment] {
		return segment
	}
	for name := range names {
		if strings.EqualFold(norm.NFC.String(name), norm.NFC.String(segment)) {
			return name
		}
	}
	return segment
}

// ignoresCase reports whether a name also exists with its letters in the other case.
func (f directory) ignoresCase(name string) bool {
	other := strings.Map(swapASCII, name)
	if other == name {
		other = strings.Map(unicode.SimpleFold, name)
	}
	if other == name {
		return false
	}
	_, err := f.lstat(other)
	return err == nil
}

// swapASCII changes the case of the letters on which all file systems agree.
func swapASCII(r rune) rune {
	switch {
	case r > unicode.MaxASCII:
		return r
	case unicode.IsUpper(r):
		return unicode.ToLower(r)
	}
	return unicode.ToUpper(r)
}
