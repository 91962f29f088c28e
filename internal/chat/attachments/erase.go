package attachments

import (
	"os"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// Drop schedules a file for EraseDropped, because a message that referred to it is gone. It never waits for the disk.
func (s *Store) Drop(sum string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dropped[sum] = true
	clock.Wake(s.eraseDue)
}

// Use postpones erasing a file while it is being sent, downloaded or decoded. Otherwise the result of
// that work could outlive a deletion, or be erased before its own message exists.
func (s *Store) Use(sum string) (release func()) {
	s.accounting.Lock() // waits for a running EraseDropped
	defer s.accounting.Unlock()
	s.users[sum]++
	return func() {
		s.accounting.Lock()
		defer s.accounting.Unlock()
		if s.users[sum]--; s.users[sum] == 0 {
			delete(s.users, sum)
		}
		if s.hasDropped() {
			clock.Wake(s.eraseDue)
		}
	}
}

func (s *Store) hasDropped() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.dropped) > 0
}

// EraseDropped deletes the dropped files that nothing refers to, with their previews and partial downloads.
func (s *Store) EraseDropped() {
	if !s.hasDropped() {
		return
	}
	s.accounting.Lock()
	defer s.accounting.Unlock()
	isDue := map[string]bool{}
	s.mu.Lock()
	for sum := range s.dropped {
		if s.users[sum] == 0 {
			isDue[sum] = true
			delete(s.dropped, sum)
		}
	}
	s.mu.Unlock()
	ranks := s.ranks()
	files, _ := os.ReadDir(s.Path("")) // the directory may not exist yet
	for _, file := range files {
		sum, _, _ := strings.Cut(file.Name(), ".")
		if _, isReferenced := ranks[sum]; isDue[sum] && !isReferenced {
			s.remove(file.Name()) // if that fails, prune deletes it later
		}
	}
}
