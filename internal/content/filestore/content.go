package filestore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/zyremesh/go-zyre/filemq"
)

// content is a file opened for reading.
type content struct {
	entry   filemq.Entry
	file    *os.File
	at      stamp
	growing bool
	shared  *sharedRead // or nil
	touched bool
}

// IsTouched reports whether the ctime has changed since the file was hashed. Open ignores that, because a
// chmod or a new link changes it too.
func (c *content) IsTouched() bool { return c.touched }

// Stat describes the file as it is now.
func (c *content) Stat() (fs.FileInfo, error) { return c.file.Stat() }

// readingFile is a large file that is being hashed.
type readingFile struct {
	record
	shared *sharedRead // or nil
}

// isCurrent reports whether a file with the stamp st still has the published content. For a growing
// file, the receiver's digest check is the final test.
func isCurrent(st, published stamp, growing bool) bool {
	hasOnlyGrown := growing && st.continues(published)
	return st.sameContent(published) || hasOnlyGrown
}

// Open implements filemq.Source. The error matches filemq.ErrChanged if the file has changed and
// has not been republished yet.
func (s *Store) Open(ctx context.Context, name string) (filemq.Content, error) {
	if err := s.rules.check(name); err != nil {
		return nil, err
	}
	if err := s.checkOpen(); err != nil {
		return nil, err
	}
	r := s.index.get(name)
	if r == nil || r.entry.Deleted {
		return nil, fmt.Errorf("dirstore: %q: %w", name, fs.ErrNotExist)
	}
	if r.at == inMemory {
		return s.memory.Open(ctx, name)
	}
	if r.at.stamp.isLink {
		return s.openLink(r)
	}
	return s.openRecord(r, nil)
}

// OpenReading opens a file that is being hashed: see Config.Reading. Its entry has no digests.
func (s *Store) OpenReading(name string) (filemq.Content, error) {
	r := s.reading.Load()
	if r == nil || r.entry.Path != name {
		return nil, fmt.Errorf("dirstore: %q is not currently being hashed: %w", name, fs.ErrNotExist)
	}
	return s.openRecord(&r.record, r.shared)
}

func (s *Store) openRecord(r *record, shared *sharedRead) (filemq.Content, error) {
	name := r.entry.Path
	file, st, err := s.open(name, r.at)
	isPublished := isCurrent(st, r.at.stamp, r.growing) && st.inode == r.at.stamp.inode
	hasChanged := err == nil && !isPublished
	if errors.Is(err, errNotFile) || hasChanged {
		if file != nil {
			file.Close() // opened read-only
		}
		return nil, fmt.Errorf("dirstore: %q: %w", name, filemq.ErrChanged)
	}
	if err != nil {
		if s.files.pathBlocked(name) {
			err = fs.ErrNotExist
		}
		return nil, fmt.Errorf("dirstore: %q: %w", name, err)
	}
	return &content{r.entry, file, r.at.stamp, r.growing, shared, st != r.at.stamp}, nil
}

// Entry implements filemq.Content.
func (c *content) Entry() filemq.Entry { return c.entry }

// ReadAt implements filemq.Content. If it succeeds, the bytes belong to the published version.
func (c *content) ReadAt(p []byte, off int64) (int, error) {
	n, err := c.file.ReadAt(p, off)
	if err != nil && !errors.Is(err, io.EOF) {
		return n, fmt.Errorf("dirstore: %w", err)
	}
	info, statErr := c.file.Stat()
	if statErr != nil {
		return 0, fmt.Errorf("dirstore: %w", statErr)
	}
	if !isCurrent(stampOf(info), c.at, c.growing) {
		return 0, fmt.Errorf("dirstore: %q: %w", c.entry.Path, filemq.ErrChanged)
	}
	if c.shared != nil {
		c.shared.sent(p[:n], off)
	}
	return n, err
}

// Close implements filemq.Content.
func (c *content) Close() error { return c.file.Close() }
