package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// PrepareStore returns the absolute path of a program's state file, with symbolic links followed, so that
// related files such as a lock can be placed next to it. The file need not exist, but if it does, it
// must be a regular file. A link may lead to a missing file, but not into a missing directory.
func PrepareStore(path string) (string, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return "", fmt.Errorf("%s is not a regular file: expected an existing file or the name of a new one", path)
	}
	path, err := filepath.Abs(path) // the program may change its working directory
	if err != nil {
		return "", err
	}
	target, err := follow(OS, path)
	if _, missing := os.Stat(filepath.Dir(target)); errors.Is(missing, fs.ErrNotExist) {
		err = orDanglingLink(path, err)
	}
	return target, err
}

// PrepareDatabase is like PrepareStore, and creates a missing file that only its owner can read. SQLite gives
// its other files the same mode. An existing file is not opened, because closing it would
// release the locks that SQLite holds in this process.
func PrepareDatabase(path string) (string, error) {
	path, err := PrepareStore(path)
	if err != nil {
		return "", err
	}
	f, err := OpenFile(OS, path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return path, nil
	}
	if err != nil {
		return "", err
	}
	return path, f.Close()
}

// Exists reports whether path is known to name anything, even a dangling link.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// IsRegular reports whether path is a regular file, or a link to one.
func IsRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// IsDir reports whether path is a directory, or a link to one.
func IsDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// StoreMoved reports whether path no longer refers to an open file, because the file was moved, removed or
// replaced, or another disk was mounted.
func StoreMoved(path string, open fs.FileInfo) bool {
	now, err := os.Stat(path)
	isReplaced := err == nil && !os.SameFile(now, open)
	return errors.Is(err, fs.ErrNotExist) || isReplaced
}
