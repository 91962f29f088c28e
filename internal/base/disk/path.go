package disk

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// RealPath returns the absolute path of a file or directory, with symbolic links resolved. That includes the links
// through which the working directory was entered.
func RealPath(path string) (string, error) {
	path, err := filepath.EvalSymlinks(path)
	if err != nil || filepath.IsAbs(path) {
		return path, err
	}
	if runtime.GOOS == "windows" {
		path, err = filepath.Abs(path) // It may have only a drive, or only a root.
	} else {
		var dir string
		dir, err = os.Getwd()
		path = dir + "/" + path // Cleaning would drop "link/..", which is the parent of the link's target.
	}
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(path)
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
