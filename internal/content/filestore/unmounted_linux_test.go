package filestore

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// describe returns what a store publishes for a name, once it has noticed all changes so far.
func describe(t *testing.T, s *Store, name string) string {
	s.checkSoon(name)
	check.NoError(t, s.Settle(t.Context()))
	switch r := s.index.get(name); {
	case r == nil:
		return "unknown"
	case r.entry.Deleted:
		return "deleted"
	}
	return "published"
}

func TestAnUnmountIsNotADeletion(t *testing.T) {
	if ranInNamespace(t) {
		return
	}
	dir, volume := t.TempDir(), t.TempDir()
	point := filepath.Join(dir, "usb disk")
	const a, b, local = "usb disk/sub/a", "usb disk/b", "usb disk/local"
	mount := func() { mountAt(t, point, volume, "", syscall.MS_BIND, "") }
	unmount := func() { check.NoError(t, syscall.Unmount(point, 0)) }
	cfg := Config{Dir: dir, Quiet: -time.Nanosecond}
	s := check.Must(Open(cfg))
	defer func() { check.NoError(t, s.Close()) }()
	restart := func() {
		check.NoError(t, s.Close())
		s = check.Must(Open(cfg))
	}
	mount()
	hosttest.WriteFile(t, filepath.Join(dir, a), "a")
	hosttest.WriteFile(t, filepath.Join(dir, b), "b")
	restart()
	check.NoError(t, s.Link("linked", filepath.Join(dir, a)))
	check.Equal(t, "the link", describe(t, s, "linked"), "published")
	check.Equal(t, "while mounted", describe(t, s, a), "published")

	unmount()
	check.Equal(t, "after the unmount", describe(t, s, a), "published")
	check.Equal(t, "the link after the unmount", describe(t, s, "linked"), "published")
	s.Unlink("linked")
	check.Equal(t, "the removed link", describe(t, s, "linked"), "deleted")
	check.NoError(t, os.Remove(point))
	restart()
	check.Equal(t, "after a restart without the mount point", describe(t, s, a), "published")

	check.NoError(t, os.Remove(filepath.Join(volume, "b")))
	mount()
	check.Equal(t, "deleted while unmounted", describe(t, s, b), "deleted")

	unmount()
	check.Equal(t, "after another unmount", describe(t, s, a), "published")
	hosttest.WriteFile(t, filepath.Join(dir, local), "x")
	check.Equal(t, "a file under the mount point", describe(t, s, local), "published")
	check.NoError(t, os.Remove(filepath.Join(dir, local)))
	check.Equal(t, "its deletion", describe(t, s, local), "deleted")

	hosttest.WriteFile(t, filepath.Join(dir, local), "x")
	restart()
	check.Equal(t, "the file in the reused directory", describe(t, s, local), "published")
	check.NoError(t, s.Close())
	check.NoError(t, os.Remove(filepath.Join(dir, local)))
	restart()
	check.Equal(t, "its deletion between runs", describe(t, s, local), "deleted")
	check.Equal(t, "the file of the former disk", describe(t, s, a), "unknown")
}

func TestAnUnmountBehindALinkIsNotADeletion(t *testing.T) {
	if ranInNamespace(t) {
		return
	}
	dir, top := t.TempDir(), t.TempDir()
	point := filepath.Join(top, "disk")
	mountAt(t, point, t.TempDir(), "", syscall.MS_BIND, "")
	hosttest.WriteFile(t, filepath.Join(point, "a"), "a")
	hosttest.WriteFile(t, filepath.Join(dir, "by file.ln"), filepath.Join(point, "a"))
	check.NoError(t, os.Symlink("disk", filepath.Join(top, "data")))
	check.NoError(t, os.Symlink(filepath.Join(top, "data", "a"), filepath.Join(top, "chain")))
	s := check.Must(Open(Config{Dir: dir, Links: []string{top}, Quiet: -1}))
	defer func() { check.NoError(t, s.Close()) }()
	check.NoError(t, s.Link("by directory", filepath.Join(top, "data", "a")))
	check.NoError(t, s.Link("by chain", filepath.Join(top, "chain")))
	check.NoError(t, s.Settle(t.Context()))
	check.NoError(t, syscall.Unmount(point, syscall.MNT_DETACH))
	for _, name := range []string{"by directory", "by chain", "by file"} {
		check.Equal(t, name, describe(t, s, name), "published")
	}
	check.NoError(t, os.Remove(filepath.Join(top, "chain")))
	check.Equal(t, "the removed link", describe(t, s, "by chain"), "deleted")
}

func TestARemovedDirectoryIsNotADeletion(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "source")
	hosttest.WriteFile(t, filepath.Join(dir, "a"), "a")
	hosttest.WriteFile(t, filepath.Join(dir, "sub", "b"), "b")
	synctest.Test(t, func(t *testing.T) { // so that the store does not look during a removal
		s := check.Must(Open(Config{Dir: dir, NoWatch: true}))
		defer func() { check.NoError(t, s.Close()) }()
		check.NoError(t, s.Settle(t.Context()))
		check.NoError(t, os.RemoveAll(filepath.Join(dir, "sub")))
		check.Equal(t, "a subdirectory", describe(t, s, "sub/b"), "deleted")
		check.NoError(t, os.RemoveAll(dir))
		check.Equal(t, "the whole directory", describe(t, s, "a"), "published")
	})
}
