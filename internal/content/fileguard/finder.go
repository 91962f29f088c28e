package fileguard

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// A Finder looks up slash-separated names below a root. os.Root opens and closes each directory of a
// name, whereas a Finder lets the kernel resolve the whole name, if the system can confine that to the
// root. Nothing is cached, so a directory that is renamed or replaced needs no special care. A Finder is
// safe for concurrent use.
type Finder struct {
	root *os.Root
	dir  *os.File // the directory of root; nil if the system cannot confine a lookup
}

// NewFinder returns a Finder for root. Close does not close root.
func NewFinder(root *os.Root) *Finder { return &Finder{root: root, dir: openForLookups(root)} }

// Lstat is like os.Root.Lstat, but a link in place of a parent counts as a file, and is not followed.
func (f *Finder) Lstat(name string) (fs.FileInfo, error) {
	info, isDirect := f.Direct(name)
	switch {
	case !isDirect:
		return lstatIn(f.root, name)
	case info == nil:
		return nil, &fs.PathError{Op: "lstat", Path: name, Err: fs.ErrNotExist}
	}
	return info, nil
}

// lstatIn implements Finder.Lstat one directory at a time.
func lstatIn(dir *os.Root, name string) (fs.FileInfo, error) {
	first, rest, _ := strings.Cut(name, "/")
	info, err := dir.Lstat(first)
	switch {
	case err != nil || rest == "":
		return info, err
	case !info.IsDir():
		return nil, &fs.PathError{Op: "lstat", Path: name, Err: syscall.ENOTDIR}
	}
	below, err := dir.OpenRoot(first)
	if err != nil {
		return nil, err
	}
	defer below.Close() // it was only searched
	return lstatIn(below, rest)
}

// ErrLink means that a name is a symbolic link, or is no longer the file that was looked up.
var ErrLink = errors.New("it is a symbolic link, or has just been replaced")

// OpenFile is like os.Root.OpenFile for an existing file, but follows no link.
func (f *Finder) OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error) {
	if file := f.Open(name, flag); file != nil {
		return file, nil
	}
	named, err := f.Lstat(name)
	if err != nil {
		return nil, err
	}
	if named.Mode().Type() == fs.ModeSymlink {
		return nil, ErrLink
	}
	file, err := f.root.OpenFile(filepath.FromSlash(name), flag, perm)
	if err != nil {
		return nil, err
	}
	if opened, err := file.Stat(); err != nil || !os.SameFile(named, opened) {
		return nil, errors.Join(cmp.Or(err, ErrLink), file.Close())
	}
	return file, nil
}

// Direct describes a name in a subdirectory, or returns nil if it does not exist. ok means that those
// of its parents that exist are directories, not links. If ok is false, nothing is known about the name.
func (f *Finder) Direct(name string) (info fs.FileInfo, ok bool) {
	if f.dir == nil || !strings.Contains(name, "/") {
		return nil, false
	}
	return lstatBeneath(f.dir, name)
}

// Open is like os.Root.OpenFile, for an existing name whose path contains no link. If it returns nil,
// nothing is known about the name. f may be nil.
func (f *Finder) Open(name string, flag int) *os.File {
	if f == nil || f.dir == nil {
		return nil
	}
	file, _ := openBeneath(f.dir, name, flag, name)
	return file
}

// OpenDir opens a directory that is to be listed. Its Name is a path, because package os may use that to look up the entries.
func (f *Finder) OpenDir(name string) (*os.File, error) {
	if f.dir != nil {
		if dir, err := openBeneath(f.dir, name+"/.", os.O_RDONLY, f.root.Name()+"/"+name); err == nil {
			return dir, nil
		}
	}
	if info, err := f.Lstat(name); err != nil || !info.IsDir() {
		return nil, cmp.Or[error](err, &fs.PathError{Op: "open", Path: name, Err: syscall.ENOTDIR})
	}
	return f.root.Open(filepath.FromSlash(name))
}

// Close releases the Finder.
func (f *Finder) Close() {
	if f.dir != nil {
		_ = f.dir.Close() // opened read-only
	}
}
