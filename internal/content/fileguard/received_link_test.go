//go:build unix

package fileguard

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// receiveLink creates a link in dir, and its receipt in the file receipts.
func receiveLink(t *testing.T, dir, receipts, name, target string) {
	hosttest.Symlink(t, target, filepath.Join(dir, name))
	all := check.Must(Open(dir, receipts, nil))
	check.NoError(t, all.Put(Receipt{Name: name, Sender: "eve", SHA256: fmt.Sprintf("%x", treeentry.LinkDigest(target))}))
	check.NoError(t, all.Close())
}

func TestNoPathLeavesThroughAReceivedLink(t *testing.T) {
	dir := check.Must(filepath.EvalSymlinks(t.TempDir()))
	t.Chdir(dir)
	hosttest.WriteFiles(t, ".", "private/key", "in/tree/f", "in/other/f", "in/@G/a/f", "in/@G/b/f", "copy/.filemq/journal")
	for name, target := range map[string]string{
		"tree/out": dir + "/private", "tree/up": "../other/f", "tree/dangling": "../../new", "tree/chain": "out/key", "tree/self": ".",
		"tree/trick": "self/../other", "tree/through": "own/key", "tree/inside": "f", "tree/absolute": dir + "/in/tree/f",
		"tree/state": ".filemq", "tree/loop": "loop", "@G/a/out": "../b/f", "@G/a/inside": "f", "old/out": "/",
	} {
		receiveLink(t, "in", formats.Senders, name, target)
	}
	receiveLink(t, "copy", trackedReceipts, "out", "../private")
	check.NoError(t, os.Rename("in/old", "in/renamed"))
	hosttest.Symlink(t, dir+"/private", "in/tree/own")
	hosttest.Symlink(t, "/usr", "in/.filemq/aside/tree/out")
	hosttest.Symlink(t, dir+"/private/key", "in/"+formats.ChatReceipts)
	hosttest.Symlink(t, "in/tree/out", "shortcut")
	for _, path := range []string{
		"in/tree/out", "in/tree/out/", "in/tree/out/key", "in/tree/out/new/dir", "in/tree/out/..", "in/tree/up", "in/tree/dangling", "in/tree/chain",
		"in/tree/trick", "in/tree/through", "in/tree/state", "in/@G/a/out", "in/renamed/out", "in/.filemq/aside/tree/out", "shortcut/key",
		"none/../in/tree/out", "copy/out/key",
	} {
		check.Equal(t, path+" is refused", errors.Is(CheckPath(path), ErrReceivedLink), true)
	}
	for path, want := range map[string]string{
		"in/tree/inside": "in/tree/f", "in/tree/absolute": "in/tree/f", "in/tree/self/new": "in/tree/new", "in/@G/a/inside": "in/@G/a/f",
		"in/tree/own/key": "private/key", "in/" + formats.ChatReceipts: "private/key",
	} {
		check.Equal(t, path, check.Must(RealPath(path)), filepath.Join(dir, want))
	}
	check.Equal(t, "a loop", errors.Is(CheckPath("in/tree/loop"), syscall.ELOOP), true)

	receiveLink(t, "in", formats.Senders, "tree/later", "/etc")
	check.Equal(t, "a later link is refused", errors.Is(CheckPath("in/tree/later"), ErrReceivedLink), true)
	hosttest.Symlink(t, "/usr", "in/tree/later")
	check.NoError(t, CheckPath("in/tree/later"))
}

func TestAPathThatIsTooLongToExamineIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	deep := strings.Repeat(strings.Repeat("d", 200)+"/", 4)
	path := "."
	for range 6 {
		check.NoError(t, os.MkdirAll(path+"/"+deep, 0o700))
		check.NoError(t, os.Symlink(deep, path+"/l"))
		path += "/l"
	}
	check.Equal(t, "it is refused", errors.Is(CheckPath(path), syscall.ENAMETOOLONG), true)
}
