package talk

import (
	"os"
	"slices"
	"strings"
)

// dropAttachment withdraws the file of a deleted message. The next save erases it, unless another message
// refers to it. The caller must hold mu.
func (c *Chat) dropAttachment(e *entry) {
	if e.File == (File{}) {
		return
	}
	c.offers = slices.DeleteFunc(c.offers, func(o offer) bool { return o.Record.File == e.File && o.Record.ID() == e.ID })
	c.files.mu.Lock()
	defer c.files.mu.Unlock()
	c.files.dropped[e.File.SHA256] = true
	c.saveDue.raise()
}

// IsDeleted reports whether this chat has erased the message with an ID from a room.
func (c *Chat) IsDeleted(room, id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.rooms[room]
	return r != nil && slices.ContainsFunc(r.entries, func(e *entry) bool { return e.Matched && e.Deletes.String() == id })
}

// useFile postpones erasing a file while it is being sent, downloaded or decoded. Otherwise the result of
// that work could outlive a deletion, or be erased before its own message exists.
func (c *Chat) useFile(sum string) (release func()) {
	s := c.files
	s.accounting.Lock() // waits for a running eraseFiles
	defer s.accounting.Unlock()
	s.users[sum]++
	return func() {
		s.accounting.Lock()
		defer s.accounting.Unlock()
		if s.users[sum]--; s.users[sum] == 0 {
			delete(s.users, sum)
		}
		if s.hasDropped() {
			c.saveDue.raise()
		}
	}
}

func (s *fileStore) hasDropped() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.dropped) > 0
}

// eraseFiles deletes the dropped files that nothing refers to, with their previews and partial downloads.
func (c *Chat) eraseFiles() {
	s := c.files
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
	owners := s.owners()
	files, _ := os.ReadDir(s.path("")) // the directory may not exist yet
	for _, file := range files {
		sum, _, _ := strings.Cut(file.Name(), ".")
		if _, isReferenced := owners[sum]; isDue[sum] && !isReferenced {
			s.remove(file.Name()) // if that fails, prune deletes it later
		}
	}
}
