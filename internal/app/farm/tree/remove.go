package tree

import (
	"errors"
	"io/fs"
	"os"
	"path"
)

// Remove removes a file, or a folder with its content. Unlike os.RemoveAll, it also removes
// folders that a job has made read-only, as Go does with downloaded modules.
func Remove(root *os.Root, name string) error {
	err := root.RemoveAll(name)
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	makeWritable(root, name)
	return root.RemoveAll(name)
}

// makeWritable does what it can. The removal that follows reports the rest.
func makeWritable(root *os.Root, name string) {
	info, err := root.Lstat(name)
	if err != nil || !info.IsDir() || root.Chmod(name, 0o700) != nil {
		return
	}
	children, _ := readDir(root, name)
	for _, child := range children {
		makeWritable(root, path.Join(name, child))
	}
}

// readDir returns the names in a folder. Unlike fs.ReadDir, it takes a name that is not UTF-8.
func readDir(root *os.Root, name string) ([]string, error) {
	dir, err := root.Open(name)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return dir.Readdirnames(0)
}
