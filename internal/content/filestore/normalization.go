package filestore

import (
	"fmt"
	"path"
	"slices"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// A file system may treat the Unicode normalization forms of a name as equal, and HFS+ lists another form than the
// one that was stored. A sender therefore claims its spelling by delivering or confirming a file. The store then
// uses that spelling for the file and its directories, and any other one is a conflict. An entry that nobody has
// claimed has the spelling that its directory lists, and accepts any.

// A form is the spelling that the store uses for a file or directory whose name is not ASCII.
type form struct {
	name      string
	isClaimed bool
}

// formOf returns the form of a name or of an equivalent one, or zero.
func (x *index) formOf(name string) form {
	if fileguard.IsASCII(name) {
		return form{}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.forms[norm.NFC.String(name)]
}

// claim fixes the spelling of a name and of its directories.
func (x *index) claim(name string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.setClaim(name)
}

// setClaim is like claim. The caller must hold mu.
func (x *index) setClaim(name string) {
	for ; !fileguard.IsASCII(name); name = path.Dir(name) {
		x.forms[norm.NFC.String(name)] = form{name, true}
	}
}

// unclaim forgets the spelling of a directory that was removed.
func (x *index) unclaim(dir string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.dropForm(dir)
}

// dropForm forgets the spelling of a name. The caller must hold mu.
func (x *index) dropForm(name string) {
	if key := norm.NFC.String(name); x.forms[key].name == name {
		delete(x.forms, key)
	}
}

// noteForm updates the forms for a record that is being added. The caller must hold mu.
func (x *index) noteForm(r *record) {
	name := r.entry.Path
	if fileguard.IsASCII(name) {
		return
	}
	switch key := norm.NFC.String(name); {
	case r.entry.Deleted:
		x.dropForm(name)
	case r.isClaimed:
		x.setClaim(name)
	case x.forms[key].isClaimed:
		r.isClaimed = x.forms[key].name == name
	default:
		x.forms[key] = form{name: name}
	}
}

// claimedName returns the spelling that a sender has claimed for an existing entry, or else name.
func (s *Store) claimedName(name string) string {
	if f := s.index.formOf(name); f.isClaimed && f.name != name && s.files.finder.IsSameEntry(f.name, name) {
		return f.name
	}
	return name
}

// checkClaims returns an error that matches errSpelling if a name, or one of its directories, is claimed in
// another spelling.
func (s *Store) checkClaims(name string) error {
	for ; !fileguard.IsASCII(name); name = path.Dir(name) {
		if s.claimedName(name) != name {
			return fmt.Errorf("%q differs only in its Unicode normalization from an existing name: %w", name, errSpelling)
		}
	}
	return nil
}

// claimFile claims the spelling of an existing file that the index lacks, or has under an unclaimed spelling.
func (s *Store) claimFile(name string) {
	if fileguard.IsASCII(name) || s.index.has(name) || !s.files.finder.IgnoresForm(name) {
		return
	}
	s.names.Lock()
	defer s.names.Unlock()
	if info, err := s.lookUp(name); err != nil || info == nil || s.checkOpen() != nil {
		return
	}
	listed := s.index.formOf(name).name
	s.index.claim(name)
	if listed != name && s.index.has(listed) && s.files.finder.IsSameEntry(listed, name) {
		s.moveRecord(listed, name)
	}
	s.checkSoon(name)
}

// moveRecord gives the record of a file another spelling, and claims it. The caller must hold names.
func (s *Store) moveRecord(from, to string) {
	r := s.index.get(from)
	moved := &record{entry: r.entry, at: r.at, exact: r.exact, tracking: r.tracking, isClaimed: true}
	moved.entry.Path = to
	s.index.put(&record{entry: filemq.Entry{Path: from, Deleted: true, ModTime: time.Now()}})
	s.index.put(moved)
}

// addOtherForms adds to the names of change notifications the spellings that the index may have for them. A
// notification has the spelling that the program has used.
func (s *Store) addOtherForms(names map[string]bool) {
	others := map[string]bool{}
	for name, left := range names {
		if dir, base := path.Split(name); !fileguard.IsASCII(base) {
			for _, other := range [...]string{dir + norm.NFC.String(base), dir + norm.NFD.String(base), s.index.formOf(name).name} {
				others[other] = others[other] || left
			}
		}
	}
	for name, left := range others {
		if s.rules.check(name) == nil {
			names[name] = names[name] || left
		}
	}
}

// RestoreSpellings makes a store that has just been opened know the copies under the names of their receipts.
// Its journal may have lost them in a crash, and that of release 0.9.0 has the names as the disk lists them.
func (s *Store) RestoreSpellings(receipts *fileguard.Receipts) {
	names := slices.DeleteFunc(receipts.Names(""), func(name string) bool {
		return fileguard.IsASCII(name) || s.index.has(name) || !s.files.finder.IgnoresForm(name)
	})
	_ = s.AwaitFlushed(names...) // It restores the names even if the flush fails.
}
