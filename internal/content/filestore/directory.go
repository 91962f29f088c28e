package filestore

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// directory provides access to the files under a root directory. No access can escape the root, even
// if symbolic links change concurrently. Names are slash-separated. An in-memory store has no root,
// and finds no files.
type directory struct {
	root     *os.Root
	finder   *fileguard.Finder // speeds up lookups in root; may be nil
	hasLinks bool              // symbolic links count as files
}

// isFile reports whether an entry with this mode can be published and replaced.
func (f directory) isFile(mode fs.FileMode) bool {
	return mode.IsRegular() || (f.hasLinks && mode.Type() == fs.ModeSymlink)
}

// errNotFile means that a name belongs to a directory, a link, a device or a pipe.
var errNotFile = errors.New("not a regular file")

// lstat describes a name. With a finder, it follows no link, not even in place of a parent.
func (f directory) lstat(name string) (fs.FileInfo, error) {
	if f.root == nil {
		return nil, fs.ErrNotExist
	}
	if f.finder != nil {
		return f.finder.Lstat(name)
	}
	return f.root.Lstat(filepath.FromSlash(name))
}

// stamp returns the stamp of a file. The error matches errNotFile or fs.ErrNotExist. The latter
// includes the case that a path component is not a directory.
func (f directory) stamp(name string) (stamp, error) {
	info, err := f.lstat(name)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist) && f.pathBlocked(name):
		return stamp{}, fmt.Errorf("%q: %w", name, fs.ErrNotExist)
	case err != nil:
		return stamp{}, err
	case !f.isFile(info.Mode()):
		return stamp{}, errNotFile
	}
	return stampOf(info), nil
}

// pathBlocked reports whether a part of the path is not a directory, for example a link to
// one.
func (f directory) pathBlocked(name string) bool {
	for i, r := range name {
		if r != '/' {
			continue
		}
		if info, err := f.lstat(name[:i]); err != nil || !info.IsDir() {
			return err == nil
		}
	}
	return false
}

// open opens a regular file for reading. Without a finder, it follows links that stay below the root.
func (f directory) open(name string) (*os.File, stamp, error) {
	if f.root == nil {
		return nil, stamp{}, fs.ErrNotExist
	}
	open := f.root.OpenFile
	if f.finder != nil {
		open = f.finder.OpenFile
	}
	file, err := open(name, os.O_RDONLY|nonblock, 0)
	if errors.Is(err, fileguard.ErrLink) {
		err = errNotFile
	}
	if err != nil {
		return nil, stamp{}, err
	}
	info, err := file.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = errNotFile
	}
	if err != nil {
		return nil, stamp{}, errors.Join(err, file.Close())
	}
	return file, stampOf(info), nil
}

// isDirectory reports whether name is a directory, and not a link to one.
func (f directory) isDirectory(name string) bool {
	info, err := f.lstat(name)
	return err == nil && info.IsDir()
}

// batch is how many entries of a directory are read at a time.
const batch = 1024

// list calls visit for each entry of a directory, in any order. It follows no link among them.
func (f directory) list(name string, visit func(fs.FileInfo)) (err error) {
	open := f.root.Open
	if f.finder != nil {
		open = f.finder.OpenDir
	}
	dir, err := open(name)
	if err != nil {
		return err
	}
	defer dir.Close() // opened read-only
	for {
		entries, err := dir.Readdir(batch) // It looks up each entry in dir, and not by its path.
		slices.SortFunc(entries, ByName)
		for _, e := range entries {
			visit(e)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// ByName orders the entries of a directory.
func ByName(a, b fs.FileInfo) int { return strings.Compare(a.Name(), b.Name()) }

// prune removes the empty parent directories of a deleted file, and returns them. It keeps a file
// or link that has replaced a directory, and a directory for which keep returns true.
func (f directory) prune(name string, keep func(string) bool) (removed []string) {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if keep(dir) || !f.isDirectory(dir) || f.root.Remove(filepath.FromSlash(dir)) != nil {
			break
		}
		removed = append(removed, dir)
	}
	return removed
}

// sync flushes a directory, so that its names survive a power cut.
func (f directory) sync(name string) error {
	return disk.FlushDirIn(f.root, filepath.FromSlash(name))
}

// errSpelling means that the file system treats a name as equal to a different, existing name.
var errSpelling = fmt.Errorf("this file system treats the name as identical to that of an existing file: %w", fs.ErrExist)

// nameConflict returns an error that matches fs.ErrExist if a name is unavailable: it is in use by
// something other than a file, a path component is a file, or the file system treats another
// existing name as equal. Examples of the latter are "Readme" and "README", and Windows short
// names. known reports whether a name was listed with exactly this spelling.
// Without a conflict, old describes the file that has the name, or is nil.
func (f directory) nameConflict(name string, known func(string) bool) (old fs.FileInfo, err error) {
	if old, ok := f.isPlainlyAvailable(name, known); ok {
		return old, nil
	}
	for i := 0; i <= len(name); i++ {
		if i < len(name) && name[i] != '/' {
			continue
		}
		part := name[:i]
		old, err = f.lstat(part)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil, nil
		case err != nil:
			return nil, err
		case i < len(name) && !old.IsDir():
			return nil, fmt.Errorf("%q exists and is not a directory: %w", part, fs.ErrExist)
		case i == len(name) && !f.isFile(old.Mode()):
			return nil, fmt.Errorf("the name is in use by something other than a regular file: %w", fs.ErrExist)
		case known(part):
			continue
		}
		listed, err := f.listed(part)
		if err == nil && !listed {
			err = fmt.Errorf("%q %w", part, errSpelling)
		}
		if err != nil {
			return nil, err
		}
	}
	return old, nil
}

// isPlainlyAvailable reports whether a single lookup shows that there is no nameConflict.
func (f directory) isPlainlyAvailable(name string, known func(string) bool) (old fs.FileInfo, ok bool) {
	if f.finder == nil {
		return nil, false
	}
	for i := range len(name) {
		if name[i] == '/' && !known(name[:i]) {
			info, ok := f.finder.Direct(name[:i])
			return nil, ok && info == nil
		}
	}
	old, ok = f.finder.Direct(name)
	if old == nil {
		return nil, ok
	}
	return old, f.isFile(old.Mode()) && known(name)
}

// listed reports whether a directory lists a name with this spelling, in any normalization form.
func (f directory) listed(name string) (yes bool, err error) {
	names, err := f.finder.Names(path.Dir(name))
	base := path.Base(name)
	isEquivalent := func(other string) bool { return fileguard.AreEquivalent(other, base) }
	return slices.Contains(names, base) || slices.ContainsFunc(names, isEquivalent), err
}

// hidden reports whether a name begins with a dot, so that FILEMQ does not publish it.
func hidden(base string) bool { return strings.HasPrefix(base, ".") }

// sortUnique sorts names and removes duplicates.
func sortUnique(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}
