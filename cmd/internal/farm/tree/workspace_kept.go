package tree

import (
	"os"
	"strings"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// Kept returns the paths that were passed to Keep. They are only a cache, so an unreadable list
// counts as empty.
func (c *Checkout) Kept() []string {
	if info, err := os.Lstat(c.path(keptFile)); err != nil || !info.Mode().IsRegular() || info.Size() > MaxExtraBytes {
		return nil
	}
	list, _ := os.ReadFile(c.path(keptFile))
	return strings.FieldsFunc(string(list), func(r rune) bool { return r == 0 })
}

// Keep records the paths in the tree that the next run should not remove.
func (c *Checkout) Keep(paths []string) error {
	if len(paths) == 0 {
		return c.removePart(keptFile) // This works on a full disk too.
	}
	return disk.SaveBytes(c.path(keptFile), 0o600, []byte(strings.Join(paths, "\x00")))
}
