package talk

import (
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// linkKeptFiles maintains a hard link in the archive for each stored attachment of a kept message. Release 0.4.0
// deletes the files that its history does not refer to, and the links restore them. On a file system without hard
// links, only that protection is missing, so errors are ignored.
func (c *Chat) linkKeptFiles() {
	s := c.files
	if s.linkDir == "" {
		return
	}
	s.accounting.Lock()
	defer s.accounting.Unlock()
	kept := c.keptFiles()
	if len(kept) > 0 {
		_, _ = s.ensureDir()
		_ = disk.MkdirAll(s.linkDir, 0o700)
	}
	links, _ := os.ReadDir(s.linkDir)
	for _, link := range links {
		path := filepath.Join(s.linkDir, link.Name())
		if kept[link.Name()] {
			_ = os.Link(path, s.path(link.Name()))
			delete(kept, link.Name())
		} else {
			_ = os.Remove(path)
		}
	}
	for sum := range kept {
		_ = os.Link(s.path(sum), filepath.Join(s.linkDir, sum))
	}
}

// keptFiles returns the digests of the attachments whose messages are in the archive's files.
func (c *Chat) keptFiles() map[string]bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	kept := map[string]bool{}
	for sum := range c.archive.byFile {
		kept[sum] = true
	}
	for _, r := range c.rooms {
		for _, e := range r.entries {
			if e.segment != nil && e.File != (File{}) {
				kept[e.File.SHA256] = true
			}
		}
	}
	return kept
}

// warnOfFullStore warns before the quota of the store evicts attachments that the user keeps. One file can take
// a quarter of the quota.
func (c *Chat) warnOfFullStore() {
	s := c.files
	s.mu.Lock()
	isNearlyFull := s.used > s.quota/4*3
	s.mu.Unlock()
	if !isNearlyFull {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.keep.Keep > retention || len(c.archive.segments) > 0 {
		c.noticeOnce("store", "The space for attachments (%s) is more than 75%% full. When it is full, the oldest are deleted, even those of notes and kept messages: "+
			"first downloads, then your guests' files, then yours. Save what you need, or raise --max-upload.", usertext.Size(s.quota))
	}
}
