package savefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Store returns the absolute path of the file in which a program keeps its state, behind all symbolic
// links: files beside it, such as a lock, belong there. The file may be missing. Anything
// but a regular file is an error.
func Store(path string) (string, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return "", fmt.Errorf("%s is not a regular file: want one, or the name of a new one", path)
	}
	path, err := filepath.Abs(path) // the program may change its working folder
	if err != nil {
		return "", err
	}
	return follow(path)
}

// Database is like Store, and creates a missing file that only its owner can read. SQLite gives
// its other files the same mode. An existing file is not opened, because closing it would
// release the locks that SQLite holds in this process.
func Database(path string) (string, error) {
	path, err := Store(path)
	if err != nil {
		return "", err
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return path, nil
	}
	if err != nil {
		return "", err
	}
	return path, f.Close()
}

// Moved reports whether path no longer names an open file: a user has moved, removed or
// replaced it, or has mounted another disk.
func Moved(path string, open fs.FileInfo) bool {
	now, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist) || err == nil && !os.SameFile(now, open)
}
