package tree

import (
	"errors"
	"io/fs"
	"os"
	"path"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// Remove removes a file or a directory tree. Unlike os.RemoveAll, it also removes directories that a
// job made read-only, as the Go toolchain does with its module cache.
func Remove(root *os.Root, name string) error {
	err := root.RemoveAll(name)
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	makeWritable(root, name)
	return root.RemoveAll(name)
}

// makeWritable is best effort: the removal that follows reports any remaining problem.
func makeWritable(root *os.Root, name string) {
	info, err := root.Lstat(name)
	if err != nil || !info.IsDir() || disk.ChmodIn(root, name, 0o700) != nil {
		return
	}
	children, _ := readDir(root, name)
	for _, child := range children {
		makeWritable(root, path.Join(name, child))
	}
}

// readDir returns the names in a directory. Unlike fs.ReadDir, it accepts a path that is not valid
// UTF-8.
func readDir(root *os.Root, name string) ([]string, error) {
	dir, err := root.Open(name)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return dir.Readdirnames(0)
}
