package apptest

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// cacheDir creates a directory in the user's cache, and returns its path.
func cacheDir(name string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "zyre", name)
	return dir, disk.OS.MkdirAll(dir, 0o777)
}

// prune removes all but the newest entries of dir that match pattern. It ignores errors, because
// concurrent tests prune the same directory.
func prune(dir, pattern string, keep int) {
	entries, _ := os.ReadDir(dir)
	var found []fs.FileInfo
	for _, entry := range entries {
		matches, _ := filepath.Match(pattern, entry.Name())
		if info, err := entry.Info(); err == nil && matches {
			found = append(found, info)
		}
	}
	slices.SortFunc(found, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, old := range found[min(len(found), keep):] {
		_ = disk.OS.RemoveAll(filepath.Join(dir, old.Name()))
	}
}
