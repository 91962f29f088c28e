package dirstore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/text/errtext"
)

// commitFile gives a complete file its final name. It flushes the file first, so that a crash
// cannot leave an incomplete file under that name. It sets entry.ModTime to the file's time, and
// sets p.newDirs.
func (s *Store) commitFile(ctx context.Context, p *partial, entry *filemq.Entry) error {
	if t := entry.ModTime; t.Year() >= 1970 && t.Year() < 2262 { // the range of nanoseconds since 1970
		if err := s.partDir.root.Chtimes(p.data, time.Time{}, t); err != nil {
			return err
		}
	}
	if err := disk.Flush(p.file); err != nil {
		return err
	}
	recheck, err := s.askGuard(ctx, entry.Path, entry.SHA256)
	if err != nil {
		return err
	}
	s.names.Lock()
	defer s.names.Unlock()
	if err := s.checkOpen(); err != nil {
		return err
	}
	if err := errors.Join(s.Moved(), s.nameConflict(entry.Path)); err != nil {
		return err
	}
	made, err := s.files.makeDirs(entry.Path)
	for dir := path.Dir(entry.Path); err == nil && dir != "."; dir = path.Dir(dir) {
		s.caseExact[dir] = true
	}
	if err == nil {
		err = s.commitModes(ctx, p, entry.Path, len(made))
	}
	if err == nil {
		err = recheck()
	}
	if err == nil {
		err = s.files.root.Rename(filepath.FromSlash(partDirName+"/"+p.data), filepath.FromSlash(entry.Path))
	}
	if err != nil {
		return nameRefused(entry.Path, err)
	}
	p.newDirs = made
	if st, err := s.files.stamp(entry.Path); err == nil { // otherwise, the file was already removed
		entry.ModTime = time.Unix(0, st.mtime)
		s.index.put(&record{entry: *entry, at: fileState{stamp: st}, exact: true})
	}
	s.mu.Lock()
	delete(s.parts, entry.Path)
	s.mu.Unlock()
	err = p.file.Close()
	if p.exists {
		err = errors.Join(err, s.partDir.discard(p.name))
	}
	if err != nil {
		s.log.Warn("cannot remove partial file", "file", entry.Path, "error", err)
	}
	return nil
}

// nameRefused clarifies an error caused by a name that the file system does not support. For
// example, exFAT rejects x:y.txt on every operating system. FUSE drivers return ENOENT in that
// case.
func nameRefused(name string, err error) error {
	isRefusedByFUSE := errors.Is(err, fs.ErrNotExist) && strings.ContainsAny(path.Base(name), reserved)
	if errors.Is(err, syscall.EINVAL) || isRefusedByFUSE {
		return errtext.New("this file system does not accept the name", engine.ErrName, err)
	}
	return err
}

// Conflict checks whether a file can be created with this name. The error matches engine.ErrName if
// the system or the store rejects the name. It matches fs.ErrExist if the name is in use by a
// directory, or by a file with a different spelling that the file system treats as the same name.
func (s *Store) Conflict(name string) error {
	if err := s.rules.check(name); err != nil {
		return err
	}
	s.names.Lock()
	defer s.names.Unlock()
	return wrap(name, s.nameConflict(name))
}

// nameConflict calls directory.nameConflict with the names that the store knows. The caller
// must hold names.
func (s *Store) nameConflict(name string) error {
	return s.files.nameConflict(name, func(part string) bool { return s.caseExact[part] || s.index.has(part) })
}

// syncParentDirs flushes the directory of a new file, and the directories that gained a subdirectory
// for it, so that the file survives a power cut.
func (s *Store) syncParentDirs(name string, changed []string) error {
	dirs := append([]string{path.Dir(name)}, changed...)
	for _, dir := range sortUnique(dirs) {
		if err := s.dirSyncs.do(s.files, dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// sharedSync coalesces concurrent flushes of the same directory. The zero value is ready to use.
type sharedSync struct {
	flushMu sync.Mutex // locked while a directory is flushed
	mu      sync.Mutex
	waiting map[string]*dirSync // guarded by mu; flushes that have not begun, by directory
}

// dirSync is one flush of a directory, shared by all calls made before it started.
type dirSync struct {
	once sync.Once
	err  error
}

// do flushes a directory, with a flush that begins after the call.
func (y *sharedSync) do(files directory, dir string) error {
	y.mu.Lock()
	fl := y.waiting[dir]
	if fl == nil {
		if y.waiting == nil {
			y.waiting = map[string]*dirSync{}
		}
		fl = &dirSync{}
		y.waiting[dir] = fl
	}
	y.mu.Unlock()

	y.flushMu.Lock()
	defer y.flushMu.Unlock()
	fl.once.Do(func() {
		y.mu.Lock()
		delete(y.waiting, dir)
		y.mu.Unlock()
		fl.err = files.sync(dir)
	})
	return fl.err
}

// wrap adds the name of the file to err, and the matching error of package filemq.
func wrap(name string, err error) error {
	switch {
	case err == nil:
		return nil
	case isFull(err):
		return fmt.Errorf("dirstore: %q: %w: %w", name, filemq.ErrFull, err)
	}
	return fmt.Errorf("dirstore: %q: %w", name, err)
}
