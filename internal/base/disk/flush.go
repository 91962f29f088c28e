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
func FlushDir(dir string) error { return FlushDirIn(OS, dir) }

// FlushDirIn is like FlushDir for a directory below root.
func FlushDirIn(root Dir, dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	file, err := root.OpenFile(dir, os.O_RDONLY, 0)
	if errors.Is(err, fs.ErrPermission) {
		return nil // a directory that is writable but not readable cannot be flushed
	}
	if err != nil {
		return err
	}
	return errors.Join(Flush(file), file.Close())
}

// MkdirAll is like os.MkdirAll, and flushes the name of each directory that it creates. Their owner is
// chosen as in [OpenFile].
func MkdirAll(dir string, perm fs.FileMode) error {
	missing := missingDirs(dir)
	if err := OS.MkdirAll(dir, perm); err != nil {
		return Explain(dir, err)
	}
	for _, created := range missing {
		giveDirToOwner(OS, created)
		if err := FlushDir(filepath.Dir(created)); err != nil {
			return err
		}
	}
	return nil
}

// missingDirs returns those of dir and its parents that do not exist, starting with the outermost.
func missingDirs(dir string) []string {
	dir = filepath.Clean(dir)
	if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
		return nil
	}
	return append(missingDirs(filepath.Dir(dir)), dir)
}
