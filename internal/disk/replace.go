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
	temp := name + ".new"
	_ = dir.Remove(temp) // if it remains, it cannot be created
	file, err := OpenFile(dir, temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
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
func SetAside(dir Dir, name string) (string, error) { return keepDamaged(dir, name, dir.Rename) }

// CopyAside is like SetAside, but leaves the file in place.
func CopyAside(dir Dir, name string) (string, error) {
	return keepDamaged(dir, name, func(from, to string) error {
		file, err := dir.OpenFile(from, os.O_RDONLY, 0)
		if err != nil {
			return err
		}
		defer file.Close() // it was only read
		return Replace(dir, to, 0o600, func(w io.Writer) error {
			_, err := io.Copy(w, file)
			return err
		})
	})
}

func keepDamaged(dir Dir, name string, keep func(from, to string) error) (string, error) {
	name, err := follow(dir, name)
	if err != nil {
		return "", err
	}
	aside := name + AsideSuffix
	if _, err := dir.Lstat(aside); err == nil {
		aside += "-latest"
	}
	// The file itself comes last, so that after a crash the next attempt completes the same copy.
	suffixes := []string{"-wal", "-journal", "-shm", ""}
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
