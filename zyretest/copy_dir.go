package zyretest

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// copyDir copies a directory tree, preserving file modes and times. It skips special files, such as
// pipes.
func copyDir(to, from string) error {
	return filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == from {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		target := to + strings.TrimPrefix(path, from)
		switch {
		case info.IsDir():
			return os.Mkdir(target, info.Mode().Perm()|0o700)
		case entry.Type() == fs.ModeSymlink:
			link, err := os.Readlink(path)
			if err != nil {
				return err
			}
			return os.Symlink(strings.Replace(link, from, to, 1), target)
		case info.Mode().IsRegular() && !isSQLiteIndex(path):
			return copyFile(target, path, info)
		}
		return nil
	})
}

// isSQLiteIndex reports whether a file is the shared memory of an open database. SQLite rebuilds
// it after a crash, and Windows does not let others read it.
func isSQLiteIndex(path string) bool {
	database, ok := strings.CutSuffix(path, "-shm")
	if !ok {
		return false
	}
	_, err := os.Stat(database + "-wal")
	return err == nil
}

func copyFile(to, from string, info fs.FileInfo) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.CopyN(out, in, info.Size()) // it does not read an empty lock file, which Windows forbids
	return errors.Join(err, out.Close(), os.Chtimes(to, time.Time{}, info.ModTime()), os.Chmod(to, info.Mode()))
}
