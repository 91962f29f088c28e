package filestore

import (
	"crypto/sha1"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// With Config.Archive, a symbolic link is an entry whose content is its target: see package treeentry.

// newLinkSuffix ends the name of a link in partDirName that is about to replace another entry.
const newLinkSuffix = ".link"

// describeLink sets the size and the digests of a link's entry.
func describeLink(e *filemq.Entry, target string) {
	e.Size = int64(len(target))
	e.SHA256 = treeentry.LinkDigest(target)
	e.SHA1 = sha1.Sum(e.SHA256[:]) // Clients list it, so it must differ from that of a file with the same content.
}

// keptLink returns the stamp of the link at path, if it is published under name as a link, and not followed.
func (s *Store) keptLink(name, path string) (_ stamp, isKept bool) {
	keeps := s.cfg.KeepsLink
	if keeps == nil {
		return stamp{}, false
	}
	info, err := os.Lstat(path)
	if err != nil || info.Mode().Type() != fs.ModeSymlink {
		return stamp{}, false
	}
	target, err := os.Readlink(path)
	return stampOf(info), err == nil && keeps(name, filepath.ToSlash(target))
}

// readLink returns the target of the link that r describes, or errFileChanged.
func (s *Store) readLink(r *record) (target string, err error) {
	if r.at.link == "" {
		target, err = s.files.root.Readlink(filepath.FromSlash(r.entry.Path))
	} else {
		target, err = os.Readlink(r.at.link)
	}
	if now, _ := s.stat(r.entry.Path); now != r.at { // After an error, it is missing.
		return "", errFileChanged
	}
	return filepath.ToSlash(target), err
}

// digestLink is scanner.digest for a link.
func (s *Store) digestLink(r *record) error {
	target, err := s.readLink(r)
	describeLink(&r.entry, target)
	r.entry.Modes = linkModes
	return err
}

// linkModes is the mode of every link. It only provides a place for the modes of its directories.
const linkModes = "777"

// linkContent implements filemq.Content for a link.
type linkContent struct {
	*strings.Reader
	entry filemq.Entry
}

func (c linkContent) Entry() filemq.Entry { return c.entry }
func (linkContent) Close() error          { return nil }

// openLink is Open for a link.
func (s *Store) openLink(r *record) (filemq.Content, error) {
	target, err := s.readLink(r)
	if err != nil {
		return nil, wrap(r.entry.Path, filemq.ErrChanged)
	}
	return linkContent{strings.NewReader(target), r.entry}, nil
}

// checkLink returns an error if an entry is a link that the store cannot create.
func (s *Store) checkLink(e *filemq.Entry) error {
	switch {
	case !treeentry.IsLink(e.SHA256):
		return nil
	case !s.files.hasLinks:
		return badName(e.Path, "is a symbolic link, which this directory does not accept")
	case runtime.GOOS == "windows": // It needs to know whether the target, which may arrive later, is a directory.
		return badName(e.Path, "is a symbolic link, which cannot be received on Windows")
	case e.Size < 1 || e.Size > treeentry.MaxTarget:
		return badName(e.Path, "is a symbolic link with an invalid target")
	}
	return nil
}

// verifyLink reads the target of a complete link, and sets its digests in got.
func (p *partial) verifyLink(is, got *filemq.Entry) error {
	if err := p.s.checkLink(is); err != nil {
		return fmt.Errorf("%w: %w", filemq.ErrContent, err)
	}
	target := make([]byte, is.Size)
	_, err := p.file.ReadAt(target, 0)
	p.target = string(target)
	describeLink(got, p.target)
	return err
}

// placeLink is moveInto for a link. The flush of its directory makes it durable. The caller must hold names.
func (s *Store) placeLink(c *pendingCommit, isReplacing bool) error {
	p, name := c.part, c.entry.Path
	var err error
	switch {
	case !isReplacing:
		err = s.files.root.Symlink(p.target, name)
	case c.copy != nil: // The name is below a mount point, where the link takes the place of the copy.
		if err = s.files.discard(copyName(name)); err == nil {
			err = s.files.replaceWithLink(name, copyName(name), p.target)
		}
	default:
		err = s.files.replaceWithLink(name, partDirName+"/"+p.data+newLinkSuffix, p.target)
	}
	if err != nil {
		return fmt.Errorf("cannot create a symbolic link: %w", err)
	}
	s.files.setTime(name, c.entry.ModTime)
	_ = s.partDir.discard(p.data) // the next Open tries again
	return nil
}

// replaceWithLink creates a link at the unused name temp, and renames it.
func (f directory) replaceWithLink(name, temp, target string) error {
	if err := f.root.Symlink(target, temp); err != nil {
		return err
	}
	err := f.root.Rename(temp, name)
	if err != nil {
		_ = f.root.Remove(temp) // the next Open tries again
	}
	return err
}
