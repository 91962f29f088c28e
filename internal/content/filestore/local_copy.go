package filestore

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"syscall"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// A file cannot always be renamed from partDirName to its name: its directory may be below a mount point,
// or pass on a group that this user cannot assign. The file is then copied to the subdirectory ownDir of
// its own directory, flushed, and renamed from there.

// errNeedsCopy means that a file can get the group of its directory only by being created there.
var errNeedsCopy = errors.New("the file cannot be given the group of its directory")

// copySuffix ends the name of a file in partDirName that contains the name of a file that is being
// copied, so that Open can remove the copy after a crash.
const copySuffix = ".copy"

// maxCopyNote limits the size of such a file, in bytes.
const maxCopyNote = 1 << 16

// needsCopy reports whether a commit has failed for a reason that commitCopy avoids.
func (c *pendingCommit) needsCopy() bool {
	return errors.Is(c.err, syscall.EXDEV) || errors.Is(c.err, errNeedsCopy)
}

// copyName returns the name of the copy of a received file.
func copyName(name string) string {
	data, _ := partNames(name)
	return filepath.FromSlash(path.Join(path.Dir(name), ownDir, data))
}

// commitCopy commits a copy of the file of c, and sets the result in c.
func (s *Store) commitCopy(c *pendingCommit) {
	name := c.entry.Path
	note := c.part.data + copySuffix
	defer func() {
		s.names.Lock()
		defer s.names.Unlock()
		s.removeCopy(name)
		_ = s.partDir.discard(note) // the next Open tries again
	}()
	c.copy, c.err = s.createCopy(name, c.entry.Size, note)
	if c.err != nil {
		return
	}
	defer c.copy.Close() // it is flushed, or has failed
	to := io.NewOffsetWriter(s.writerOf(c.copy), 0)
	_, err := io.Copy(to, disk.Cancelable(c.ctx, io.NewSectionReader(c.part.file, 0, c.entry.Size)))
	if err == nil && !s.files.setTime(filepath.ToSlash(copyName(name)), c.entry.ModTime) && isUsual(c.entry.ModTime) {
		err = errors.New("cannot set the modification time")
	}
	c.err = cmp.Or(err, disk.Flush(c.copy))
	if c.err == nil {
		c.isFlushed = true
		s.commitInGroup(c)
	}
}

// createCopy creates the empty copy of a file of size bytes.
func (s *Store) createCopy(name string, size int64, note string) (*os.File, error) {
	s.names.Lock() // keeps removeCopy from removing the directory while it is empty
	defer s.names.Unlock()
	if s.files.pathBlocked(name) { // A link has replaced a directory since the first attempt.
		return nil, filemq.ErrChanged
	}
	if err := cmp.Or(s.checkOpen(), s.checkSpaceIn(path.Dir(name), size)); err != nil {
		return nil, err
	}
	if err := s.partDir.root.WriteFile(note, []byte(name), ownerFileBits); err != nil {
		return nil, err
	}
	s.removeCopy(name) // a power cut may have lost its note
	dir := path.Join(path.Dir(name), ownDir)
	if err := s.files.root.Mkdir(filepath.FromSlash(dir), ownerDirBits); err != nil {
		if !s.files.isDirectory(dir) || disk.IsPlanted(s.files.root, dir) {
			return nil, err
		}
	}
	return s.files.root.OpenFile(copyName(name), os.O_RDWR|os.O_CREATE|os.O_EXCL, ownerFileBits)
}

// renameCopy gives the copy of c its name, and removes the original. The caller must hold names.
func (s *Store) renameCopy(c *pendingCommit) error {
	err := s.files.root.Rename(copyName(c.entry.Path), filepath.FromSlash(c.entry.Path))
	if err == nil {
		_ = s.partDir.discard(c.part.data) // the next Open tries again
	}
	return err
}

// checkSpaceIn returns an error unless the disk of dir has room for size bytes and the reserve.
func (s *Store) checkSpaceIn(dir string, size int64) error {
	root, err := s.files.root.OpenRoot(filepath.FromSlash(dir))
	if err != nil {
		return err
	}
	defer root.Close() // it was only queried
	reserve := s.cfg.Room.Reserve
	if s.hasAutoReserve {
		reserve = disk.DefaultReserve(root)
	}
	if free, ok := disk.FreeBytes(root); ok && free-reserve < size {
		return fmt.Errorf("%w: the disk of %q has %d bytes free, of which %d are reserved, and the file needs %d",
			filemq.ErrFull, dir, free, reserve, size)
	}
	return nil
}

// removeCopy removes the copy of a file, and its directory unless that has other entries. Neither need exist.
func (s *Store) removeCopy(name string) {
	dir := path.Join(path.Dir(name), ownDir)
	if s.files.isDirectory(dir) {
		_ = s.files.root.Remove(copyName(name))
		_ = s.files.root.Remove(filepath.FromSlash(dir))
	}
}

// removeNotedCopy removes the copy that a crash has left behind, if e is its note in partDirName.
func (s *Store) removeNotedCopy(e fs.FileInfo) {
	if path.Ext(e.Name()) != copySuffix || e.Size() > maxCopyNote {
		return
	}
	if name, err := s.partDir.root.ReadFile(e.Name()); err == nil && s.rules.check(string(name)) == nil {
		s.removeCopy(string(name))
	}
}
