package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// A Dir resolves file names. It is either an *os.Root or [OS].
type Dir interface {
	Name() string
	OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error)
	OpenRoot(name string) (*os.Root, error)
	Lstat(name string) (fs.FileInfo, error)
	Readlink(name string) (string, error)
	Mkdir(name string, perm fs.FileMode) error
	Rename(from, to string) error
	Remove(name string) error
}

// OS is the Dir whose names are ordinary paths. Its methods are those of package os, but obey [Guard].
var OS paths

type paths struct{}

func (paths) Name() string                         { return "" }
func (paths) Readlink(name string) (string, error) { return os.Readlink(name) }

func (paths) OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error) {
	if err := checkPath(name); err != nil {
		return nil, err
	}
	return os.OpenFile(name, flag, perm)
}

func (paths) WriteFile(name string, content []byte, perm fs.FileMode) error {
	if err := checkPath(name); err != nil {
		return err
	}
	return os.WriteFile(name, content, perm)
}

func (paths) OpenRoot(name string) (*os.Root, error) {
	if err := checkPath(name); err != nil {
		return nil, err
	}
	return os.OpenRoot(name)
}

func (paths) Mkdir(name string, perm fs.FileMode) error {
	if err := checkPath(name); err != nil { // Callers go on to use a directory that already exists.
		return err
	}
	return os.Mkdir(name, perm)
}

func (paths) MkdirAll(name string, perm fs.FileMode) error {
	if err := checkPath(name); err != nil {
		return err
	}
	return os.MkdirAll(name, perm)
}

func (paths) Lstat(name string) (fs.FileInfo, error) {
	if err := checkParent(name); err != nil {
		return nil, err
	}
	return os.Lstat(name)
}

func (paths) Rename(from, to string) error {
	if err := errors.Join(checkParent(from), checkParent(to)); err != nil {
		return err
	}
	return os.Rename(from, to)
}

func (paths) Remove(name string) error {
	if err := checkParent(name); err != nil {
		return err
	}
	return os.Remove(name)
}

func (paths) RemoveAll(name string) error {
	if err := checkParent(name); err != nil {
		return err
	}
	return os.RemoveAll(name)
}

func (paths) Link(from, to string) error {
	if err := checkParent(to); err != nil {
		return err
	}
	return os.Link(from, to)
}

func (paths) Chmod(name string, mode fs.FileMode) error {
	if err := checkPath(name); err != nil {
		return err
	}
	return os.Chmod(name, mode)
}

func (paths) Chtimes(name string, accessed, modified time.Time) error {
	if err := checkPath(name); err != nil {
		return err
	}
	return os.Chtimes(name, accessed, modified)
}

// OpenFile is like os.OpenFile for a program's state. A file that root creates belongs to the owner of its
// directory, who would otherwise be locked out by a single run under sudo. Errors are passed to [Explain].
func OpenFile(dir Dir, name string, flag int, perm fs.FileMode) (*os.File, error) {
	if flag&os.O_CREATE != 0 {
		if file, err := dir.OpenFile(name, flag|os.O_EXCL, perm); err == nil {
			giveToDirOwner(dir, name, file)
			return file, nil
		}
	}
	file, err := dir.OpenFile(name, flag, perm)
	return file, Explain(filepath.Join(dir.Name(), name), err)
}

// Mkdir is like OpenFile for a new directory.
func Mkdir(dir Dir, name string, perm fs.FileMode) error {
	err := dir.Mkdir(name, perm)
	if err == nil {
		giveDirToOwner(dir, name)
	}
	return Explain(filepath.Join(dir.Name(), name), err)
}

func giveDirToOwner(dir Dir, name string) {
	// The final slash makes this fail if the name no longer refers to a directory.
	if created, err := dir.OpenFile(name+"/", os.O_RDONLY, 0); err == nil {
		giveToDirOwner(dir, name, created)
		_ = created.Close()
	}
}

// giveToDirOwner gives a new file to the owner of its directory, unless that is root, or the directory is
// sticky and therefore shared. That user can change the path meanwhile, so the file must be an entry of the
// very directory whose owner gets it. If the file system has no owners, nothing happens.
func giveToDirOwner(dir Dir, name string, file *os.File) {
	if os.Geteuid() != 0 {
		return
	}
	parent, err := dir.OpenRoot(filepath.Dir(name))
	if err != nil {
		return
	}
	defer parent.Close()
	home, homeErr := parent.Lstat(".")
	entry, entryErr := parent.Lstat(filepath.Base(name))
	created, err := file.Stat()
	if errors.Join(homeErr, entryErr, err) != nil || !os.SameFile(entry, created) {
		return
	}
	if user, group := ownerOf(home); user != 0 && home.Mode()&fs.ModeSticky == 0 {
		_ = file.Chown(user, group)
	}
}
