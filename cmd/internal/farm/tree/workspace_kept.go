package tree

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// keptMark begins each path in keptFile. Releases up to 0.4.0 wrote paths without it, even for a
// directory that was incomplete. Each release ignores the other's paths, and so removes those files.
const keptMark = "/"

// Restore is like Manifest.Restore for the tree of c, which root must refer to. It spares what the previous
// run has kept, unless the disk would then be too full for the wanted files.
func (c *Checkout) Restore(ctx context.Context, m *Manifest, root *os.Root) (Wanted, error) {
	kept, err := c.kept(m)
	if err != nil {
		return nil, err
	}
	similar := c.Similar()
	for _, other := range similar {
		defer other.Close()
	}
	wanted, err := m.Restore(ctx, root, similar, kept...)
	if err != nil || len(kept) == 0 {
		return wanted, err
	}
	needed := int64(spareBytes)
	for i := range m.entries {
		if wanted.has(i) {
			needed += DiskUsage(m.entries[i].size)
		}
	}
	if c.workspace.hasFree(c.workspace.dir, needed) {
		return wanted, nil
	}
	if err := c.Discard(); err != nil {
		return nil, err
	}
	return m.Restore(ctx, root, similar)
}

// kept returns the paths that were passed to keep. It returns all of them or none: if one cannot stay in
// the tree of m, or the list is unreadable, it calls Discard.
func (c *Checkout) kept(m *Manifest) ([]string, error) {
	if info, err := os.Lstat(c.path(keptFile)); err != nil || !info.Mode().IsRegular() || info.Size() > maxExtraBytes {
		return nil, c.Discard()
	}
	list, _ := os.ReadFile(c.path(keptFile))
	var paths []string
	for marked := range strings.SplitSeq(string(list), "\x00") {
		name, isMarked := strings.CutPrefix(marked, keptMark)
		if !isMarked || m.contains(name) || !m.containsDir(path.Dir(name)) {
			return nil, c.Discard()
		}
		paths = append(paths, name)
	}
	return paths, nil
}

// Discard makes the next Restore remove everything that was kept. It must precede any change that could
// leave those files incomplete. It works on a full disk.
func (c *Checkout) Discard() error {
	root, err := disk.OS.OpenRoot(c.workspace.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	return discardKept(root, c.name)
}

func discardKept(workspace *os.Root, checkout string) error {
	file := filepath.Join(checkout, keptFile)
	if _, err := workspace.Lstat(file); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := Remove(workspace, file); err != nil {
		return err
	}
	return disk.FlushDirIn(workspace, checkout)
}

// keep records the paths in the tree that the next run should not remove.
func (c *Checkout) keep(paths []string) error {
	if len(paths) == 0 {
		return nil
	}
	return disk.SaveBytes(c.path(keptFile), 0o600, []byte(keptMark+strings.Join(paths, "\x00"+keptMark)))
}
