package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
)

// Flush is like file.Sync, but succeeds on file systems that do not support flushing.
func Flush(file *os.File) error { return unlessUnsupported(file.Sync()) }

func unlessUnsupported(err error) error {
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) {
		return nil
	}
	return err
}

// FlushDir flushes the names in the directory dir.
func FlushDir(dir string) error { return flushDir(os.Open, dir) }

// FlushDirIn is like FlushDir for a directory below root.
func FlushDirIn(root *os.Root, dir string) error { return flushDir(root.Open, dir) }

func flushDir(open func(string) (*os.File, error), dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	file, err := open(dir)
	if errors.Is(err, fs.ErrPermission) {
		return nil // a directory that is writable but not readable cannot be flushed
	}
	if err != nil {
		return err
	}
	return errors.Join(Flush(file), file.Close())
}

// MkdirAll is like os.MkdirAll, and flushes the name of each directory that it creates.
func MkdirAll(dir string, perm fs.FileMode) error {
	parents := parentsOfMissing(dir)
	if err := os.MkdirAll(dir, perm); err != nil {
		return err
	}
	for _, parent := range parents {
		if err := FlushDir(parent); err != nil {
			return err
		}
	}
	return nil
}

// parentsOfMissing returns the directories that gain an entry when dir is created.
func parentsOfMissing(dir string) (parents []string) {
	for dir = filepath.Clean(dir); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		parents = append(parents, filepath.Dir(dir))
	}
	return parents
}
