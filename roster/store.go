package roster

import (
	"errors"
	"io/fs"
	"os"

	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// store holds the newest roster that a node knows, and keeps its directory at least as new. It is not
// safe for concurrent use.
type store struct {
	dir     rosterfile.Dir
	newest  *rosterfile.Roster
	seen    fs.FileInfo // the file that was read last
	unsaved bool        // the directory's roster is damaged, or older than newest
}

var errOtherOwner = errors.New("the roster belongs to a different owner")

// Reload implements access.Source. It never goes back to an older roster.
func (s *store) Reload() (*access.Policy, error) {
	info, err := s.dir.Stat()
	if err == nil && s.seen != nil && isSameFile(info, s.seen) {
		return nil, nil
	}
	stored, err := s.dir.Load()
	if err != nil {
		s.unsaved = true
		return nil, err
	}
	s.seen = info
	if s.newest == nil {
		s.newest = stored
		return stored.Policy, nil
	}
	taken, err := s.adopt(stored)
	s.unsaved = stored.Hash != s.newest.Hash
	if !taken {
		return nil, err
	}
	return stored.Policy, nil
}

// AddressBook implements access.Roster. Any goroutine may call it.
func (s *store) AddressBook() access.AddressBook { return s.dir }

func isSameFile(a, b fs.FileInfo) bool {
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// adopt makes r the newest roster if it is newer, and reports whether it was.
func (s *store) adopt(r *rosterfile.Roster) (bool, error) {
	if !r.Owner.Equal(s.newest.Owner) {
		return false, errOtherOwner
	}
	if !r.Supersedes(s.newest) {
		return false, nil
	}
	s.newest = r
	s.unsaved = true
	return true, nil
}

// save writes the newest roster to the directory, if that is outdated.
func (s *store) save() error {
	if !s.unsaved {
		return nil
	}
	err := s.dir.Save(s.newest)
	s.unsaved = err != nil
	return err
}
