package disk

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
)

// RealPath returns the absolute path of a directory, with symbolic links resolved.
func RealPath(dir string) (string, error) {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return "", err
	}
	return filepath.Abs(dir)
}

// ResolveExisting is like RealPath, but the last segments need not exist.
func ResolveExisting(path string) string {
	if resolved, err := RealPath(path); err == nil {
		return resolved
	}
	parent, last := filepath.Split(strings.TrimRight(filepath.ToSlash(path), "/"))
	if last == "" || path == "." {
		return path
	}
	return filepath.Join(ResolveExisting(cmp.Or(parent, ".")), last)
}

// IsEmptyDir reports whether dir has no entries, or is not a readable directory.
func IsEmptyDir(dir string) bool {
	file, err := os.Open(dir + string(filepath.Separator) + ".") // which fails for anything but a directory
	if err != nil {
		return true
	}
	defer file.Close()               // opened read-only
	names, _ := file.Readdirnames(1) // An unreadable directory has no files to send either.
	return len(names) == 0
}
