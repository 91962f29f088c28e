package disk

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// AsideSuffix is appended to the name of the first damaged copy of a file. The names of the latest copy
// and of all companion files contain it too.
const AsideSuffix = ".damaged"

// Replace atomically and durably replaces the content of a program's state file with the output of write,
// which is buffered. The file keeps its owner, group and mode as far as that is permitted, and a symbolic
// link is preserved. A new file is created as by [OpenFile].
//
// The temporary file is NAME.new, so that crashes leave at most one behind; the caller must hold a lock. On
// Windows, the file must not be open. After an error, it has either the old or the new content.
func Replace(dir Dir, name string, perm fs.FileMode, write func(io.Writer) error) error {
	name, err := follow(dir, name)
	if err != nil {
		return err
	}
	old, _ := dir.Lstat(name) // nil if it is missing; other errors recur below
	return replaceLike(dir, name, old, perm, write)
}

// replaceLike is like Replace, but does not follow a link, and takes the owner, group and mode from old.
func replaceLike(dir Dir, name string, old fs.FileInfo, perm fs.FileMode, write func(io.Writer) error) error {
	temp := name + ".new"
	_ = dir.Remove(temp) // if it remains, it cannot be created
	file, err := dir.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return Explain(filepath.Join(dir.Name(), temp), err)
	}
	if old == nil { // otherwise, the directory's owner could open it before it gets the owner of old
		giveToDirOwner(dir, temp, file)
	}
	_ = CopyOwnerAndMode(file, old)
	if err = cmp.Or(fill(file, write), file.Close()); err == nil {
		err = dir.Rename(temp, name)
	}
	if err != nil {
		_ = dir.Remove(temp) // frees the space
		return Explain(filepath.Join(dir.Name(), name), err)
	}
	return flushName(dir, name)
}

// SetAside renames a damaged file together with SQLite's companion files, and returns its new path. That is
// NAME.damaged, which is never overwritten, or else NAME.damaged-latest. If name is a symbolic link, its
// target is renamed.
func SetAside(dir Dir, name string) (string, error) {
	// The file itself comes last, so that after a crash the next attempt completes the same copy.
	return keepDamaged(dir, name, dir.Rename, "-wal", "-journal", "-shm", "")
}

// CopyAside is like SetAside for a file without companions, but leaves it in place. The copy gets the owner,
// group and mode of the file that was read.
func CopyAside(dir Dir, name string) (string, error) {
	return keepDamaged(dir, name, func(from, to string) error {
		file, err := dir.OpenFile(from, os.O_RDONLY, 0)
		if err != nil {
			return err
		}
		defer file.Close() // it was only read
		info, err := file.Stat()
		if err != nil {
			return err
		}
		return replaceLike(dir, to, info, 0o600, func(w io.Writer) error {
			_, err := io.Copy(w, file)
			return err
		})
	}, "")
}

func keepDamaged(dir Dir, name string, keep func(from, to string) error, suffixes ...string) (string, error) {
	name, err := follow(dir, name)
	if err != nil {
		return "", err
	}
	aside := name + AsideSuffix
	if _, err := dir.Lstat(aside); err == nil {
		aside += "-latest"
	}
	if _, err := dir.Lstat(aside); err == nil {
		for _, suffix := range suffixes {
			_ = dir.Remove(aside + suffix) // the companions of an older copy would corrupt this one
		}
	}
	for _, suffix := range suffixes {
		if err := keep(name+suffix, aside+suffix); err != nil && (suffix == "" || !errors.Is(err, fs.ErrNotExist)) {
			return "", Explain(filepath.Join(dir.Name(), name), err)
		}
	}
	return filepath.Join(dir.Name(), aside), flushName(dir, aside)
}
