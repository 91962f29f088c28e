//go:build unix

package clitest

import (
	"io/fs"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// PrivateTree returns a directory, and the modes that its copy should have. It sets the umask, so the
// test must not be parallel.
func PrivateTree(t *testing.T) (dir string, want map[string]string) {
	hosttest.NewHome(t)
	old := syscall.Umask(0o022)
	t.Cleanup(func() { syscall.Umask(old) })
	dir = filepath.Join(t.TempDir(), "tree")
	hosttest.WriteFile(t, filepath.Join(dir, "keys", "large"), strings.Repeat("x", 4<<20))
	hosttest.WriteFile(t, filepath.Join(dir, "run"), "x")
	hosttest.Chmod(t, filepath.Join(dir, "run"), fs.ModeSetuid|0o577)
	hosttest.Mkdir(t, filepath.Join(dir, "spool", "empty"), 0o770)
	hosttest.Chmod(t, dir, 0o750)
	return dir, map[string]string{
		"tree": "drwxr-x---", "tree/keys": "drwx------", "tree/keys/large": "-rw-------", "tree/run": "-rwxr-xr-x",
		"tree/spool": "drwx------", "tree/spool/empty": "drwxr-x---",
	}
}
