package tree

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
)

// MaxExtraBytes limits the total length of the paths that Extras returns.
const MaxExtraBytes = 128 << 20

// Contains reports whether the manifest lists a path.
func (m *Manifest) Contains(name string) bool {
	_, isListed := m.index[name]
	return isListed
}

// Extras returns the paths below dir that the manifest does not list.
func (m *Manifest) Extras(ctx context.Context, dir string) (extras []string, _ error) {
	size := 0
	err := Walk(ctx, dir, func(name string, _ fs.DirEntry) error {
		if m.Contains(name) {
			return nil
		}
		if size += len(name) + 1; size > MaxExtraBytes {
			return fmt.Errorf("the list of new files exceeds %d MiB: put them in $ZYRE_BUILD_CACHE", MaxExtraBytes>>20)
		}
		extras = append(extras, name)
		return nil
	})
	return extras, err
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
