package dirstore

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// The permission bits that the owner of a copy always has. A partial file has no others.
const (
	ownerFileBits fs.FileMode = 0o600
	ownerDirBits  fs.FileMode = 0o700
)

// announcedModes returns the modes of a published file, or "" if the store does not announce them.
func (s *Store) announcedModes(info fs.FileInfo) string {
	if !hooks.Of(&s.cfg).AnnouncesModes {
		return ""
	}
	return disk.FileModes(info.Mode())
}

// loadModes adds the modes to the records from the journal, which does not store them.
func (s *Store) loadModes() {
	if !hooks.Of(&s.cfg).AnnouncesModes {
		return
	}
	for _, r := range s.index.records { // nothing else uses the index yet
		info, err := s.files.lstat(r.entry.Path)
		if r.at.link != "" {
			info, err = os.Stat(r.at.link)
		}
		if err == nil && !r.entry.Deleted {
			r.entry.Modes = s.announcedModes(info)
		}
	}
}

// parseModes returns the modes of an entry in the order of disk.ParseModes, or nil if the store does
// not preserve them.
func (s *Store) parseModes(modes string) []fs.FileMode {
	if hooks.Of(&s.cfg).Preserve == hooks.NoModes {
		return nil
	}
	return disk.ParseModes(modes)
}

// defaultBits returns the permission bits that the umask, or a default ACL, allows for new files. It
// creates a file to find out, because the umask cannot be read without changing it. The caller must
// hold names.
func (s *Store) defaultBits() (fs.FileMode, error) {
	if s.allowedBits != 0 {
		return s.allowedBits, nil
	}
	const name = "umask" // if a crash leaves it behind, loadParts removes it
	file, err := s.partDir.root.OpenFile(name, os.O_RDONLY|os.O_CREATE, fs.ModePerm)
	if err != nil {
		return 0, err
	}
	info, err := file.Stat()
	if err == nil {
		s.allowedBits = info.Mode().Perm()
	}
	return s.allowedBits, errors.Join(err, file.Close(), s.partDir.discard(name))
}

// limitMode returns the announced bits that a copy may have. The caller must hold names.
func (s *Store) limitMode(announced fs.FileMode) (fs.FileMode, error) {
	if hooks.Of(&s.cfg).Preserve == hooks.ExactModes {
		return announced, nil
	}
	allowed, err := s.defaultBits()
	return announced & allowed, err
}

// finalMode returns the mode for a received file: the announced one, that of the file that it
// replaces, or that of any new file. The caller must hold names.
func (s *Store) finalMode(name string, modes []fs.FileMode) (fs.FileMode, error) {
	if len(modes) > 0 {
		return s.limitMode(modes[0])
	}
	if old, err := s.files.lstat(name); err == nil {
		return old.Mode().Perm(), nil
	}
	allowed, err := s.defaultBits()
	return allowed & 0o666, err
}

// commitModes sets the modes of a file that is about to be renamed to name, and of its directories,
// of which the innermost newDirs were just created. The caller must hold names.
func (s *Store) commitModes(ctx context.Context, p *partial, name string, newDirs int) error {
	if !disk.HasModes {
		return nil
	}
	modes := s.parseModes(p.modes)
	if len(modes) > 0 {
		if err := s.setDirModes(ctx, path.Dir(name), modes[1:], newDirs); err != nil {
			return err
		}
	}
	mode, err := s.finalMode(name, modes)
	if err != nil {
		return err
	}
	err = p.file.Chmod(mode | ownerFileBits)
	if len(modes) > 0 {
		s.warnOfChmod(name, err)
	}
	return nil
}

// warnOfChmod logs the first failure to change a mode. It does not fail the transfer, because some
// file systems, such as FAT, have no modes. The caller must hold names.
func (s *Store) warnOfChmod(name string, err error) {
	if err != nil && !s.hasWarnedOfChmod {
		s.hasWarnedOfChmod = true
		s.log.Warn("cannot set permissions, so other users may be able to read the copies", "file", name, "error", err)
	}
}

// chmod changes the mode of a file or directory, unless it has that mode. The caller must hold names.
func (s *Store) chmod(name string, info fs.FileInfo, mode fs.FileMode) {
	if disk.HasModes && info.Mode().Perm() != mode.Perm() {
		s.warnOfChmod(name, s.files.root.Chmod(filepath.FromSlash(name), mode))
	}
}

// setModes implements hooks.Store.SetModes.
func (s *Store) setModes(ctx context.Context, e filemq.Entry) error {
	modes := s.parseModes(e.Modes)
	if err := s.rules.check(e.Path); err != nil || len(modes) == 0 {
		return err
	}
	if err := s.applyModes(ctx, e, modes); err != nil || !disk.AreDirModes(e.Modes) || s.flushed.has(e.Path) {
		return err
	}
	return wrap(e.Path, s.flushName(e.Path+"/", nil))
}

// applyModes is setModes without the flush.
func (s *Store) applyModes(ctx context.Context, e filemq.Entry, modes []fs.FileMode) error {
	s.names.Lock()
	defer s.names.Unlock()
	if err := s.checkOpen(); err != nil {
		return err
	}
	if disk.AreDirModes(e.Modes) {
		return wrap(e.Path, s.makeEmptyDir(ctx, e.Path, modes))
	}
	r := s.index.get(e.Path)
	info, err := s.files.lstat(e.Path)
	// The ctime is ignored, because an earlier chmod has changed it.
	isSame := err == nil && r != nil && r.entry.SameContent(&e) && stampOf(info).sameContent(r.at.stamp)
	if !isSame || !info.Mode().IsRegular() || s.files.pathBlocked(e.Path) {
		return nil
	}
	mode, err := s.limitMode(modes[0])
	if err == nil {
		err = s.setDirModes(ctx, path.Dir(e.Path), modes[1:], 0)
	}
	if err == nil {
		s.chmod(e.Path, info, mode|ownerFileBits)
	}
	return wrap(e.Path, err)
}
