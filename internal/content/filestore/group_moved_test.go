//go:build unix

package filestore

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// The permission check of the second file runs between the two renames, when the directory is open.
func TestAGroupDoesNotFollowItsOpenDirectory(t *testing.T) {
	for change, apply := range map[string]func(dir, outside string) error{
		"moved":   os.Rename,
		"removed": func(dir, _ string) error { return os.RemoveAll(dir) },
	} {
		t.Run(change, func(t *testing.T) {
			s := open(t, scanOnceConfig(t.TempDir()))
			dir := filepath.Join(s.cfg.Dir, "dir")
			outside := filepath.Join(t.TempDir(), "dir")
			g := newTestGroup(t, s)
			g.add("dir/first", fileguard.Terms{})
			g.add("dir/second", fileguard.Terms{Permit: func() error { return apply(dir, outside) }})
			delete(g.parts, "dir/first") // it leaves with its directory
			g.commit(nil)
			if _, err := os.Lstat(filepath.Join(outside, "second")); err == nil {
				t.Error("a file was stored outside the inbox")
			}
		})
	}
}
