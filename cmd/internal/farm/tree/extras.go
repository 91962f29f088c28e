package tree

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
)

// maxExtraBytes limits the total length of the paths that extras returns.
const maxExtraBytes = 128 << 20

func (m *Manifest) contains(name string) bool {
	_, isListed := m.index[name]
	return isListed
}

func (m *Manifest) containsDir(name string) bool {
	i, isListed := m.index[name]
	isListedDir := isListed && m.entries[i].kind == kindDir
	return name == "." || isListedDir
}

// extras returns the topmost paths below dir that the manifest does not list, and whether each is a
// directory.
func (m *Manifest) extras(ctx context.Context, dir string) (map[string]bool, error) {
	isDir := map[string]bool{}
	size := 0
	err := Walk(ctx, dir, func(name string, d fs.DirEntry) error {
		if m.contains(name) {
			return nil
		}
		if size += len(keptMark) + len(name) + 1; size > maxExtraBytes {
			return fmt.Errorf("the list of new files exceeds %d MiB: put them in $ZYRE_BUILD_CACHE", maxExtraBytes>>20)
		}
		isDir[name] = d.IsDir()
		if d.IsDir() {
			return fs.SkipDir
		}
		return nil
	})
	return isDir, err
}

// Walk calls visit for everything below dir, with slash-separated relative paths. It follows no
// links, and tolerates concurrent deletions. visit may return fs.SkipDir for a directory.
func Walk(ctx context.Context, dir string, visit func(name string, d fs.DirEntry) error) error {
	return filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err == nil && file != dir {
			err = visit(filepath.ToSlash(file[len(dir)+1:]), d)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return cmp.Or(ctx.Err(), err)
	})
}
