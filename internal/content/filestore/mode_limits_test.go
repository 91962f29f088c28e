//go:build unix

package filestore

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// withGroups replaces OWN in modes with the group of new entries in dir, and OTHER with another.
func withGroups(dir, modes string) string {
	own := groupOfNew(disk.AccessOf(check.Must(os.Stat(dir))))
	return os.Expand(modes, func(name string) string { return fmt.Sprint(map[string]int{"OWN": own, "OTHER": own + 1}[name]) })
}

func TestANewEntryHasNoPermissionThatItsSourceLacks(t *testing.T) {
	withUmask(t, 0o002)
	dir := t.TempDir()
	s := open(t, quick(dir))
	for name, modes := range map[string]string{
		"private": "600", "read-only": "400", "program": "755", "unknown": "", "own": "640:$OWN", "other": "640:$OTHER", "shared": "664:$OTHER",
		"a/b/f": "755/700/644", "enter/f": "711/644", "enter/g": "711/644", "team/f": "750:$OWN/600", "strangers/f": "750:$OTHER/600",
		"outer/inner/f": "700/644",
	} {
		deliverAs(t, s, "ann", name, withGroups(dir, modes))
	}
	hosttest.WantModes(t, dir, map[string]string{
		"private": "-rw-------", "read-only": "-rw-------", "program": "-rw-r--r--", "unknown": "-rw-rw-r--",
		"own": "-rw-r-----", "other": "-rw-------", "shared": "-rw-r--r--",
		"a": "drwxr-xr-x", "a/b": "drwx------", "enter": "drwx--x--x", "team": "drwxr-x---", "strangers": "drwx------",
		"outer": "drwxrwxr-x", "outer/inner": "drwx------",
	})
}

func TestAnUpdateShutsOutThoseWhoCannotReadItsSource(t *testing.T) {
	withUmask(t, 0o022)
	dir := t.TempDir()
	s := open(t, quick(dir))
	for i, c := range []struct {
		dir, file         fs.FileMode
		modes             string
		wantDir, wantFile string
	}{
		{0o775, 0o775, "755/644", "drwxrwxr-x", "-rwxrwxr-x"},
		{0o775, 0o775, "", "drwxrwxr-x", "-rwxrwxr-x"},
		{0o775, 0o775, "700/711", "drwx------", "-rwx------"},
		{0o775, 0o775, "750:$OWN/640:$OWN", "drwxrwx---", "-rwxrwx---"},
		{0o775, 0o775, "750:$OTHER/640:$OTHER", "drwx------", "-rwx------"},
		{0o700, 0o600, "777/777", "drwx------", "-rw-------"},
		{0o777 | fs.ModeSticky, 0o644, "700/600", "dtrwxrwxrwx", "-rw-------"},
	} {
		sub := fmt.Sprint("d", i)
		deliverAs(t, s, "ann", sub+"/f", "")
		hosttest.Chmod(t, filepath.Join(dir, sub, "f"), c.file)
		hosttest.Chmod(t, filepath.Join(dir, sub), c.dir)
		deliverAs(t, s, "ann", sub+"/f", withGroups(dir, c.modes))
		hosttest.WantModes(t, dir, map[string]string{sub: c.wantDir, sub + "/f": c.wantFile})
	}
}

func TestADirectoryOfSomeoneElseKeepsItsMode(t *testing.T) {
	withUmask(t, 0o022)
	dir := t.TempDir()
	s := open(t, quick(dir))
	write(t, dir, "mine/old", "old")
	deliverAs(t, s, "bob", "bobs/old", "755/644")
	for name, modes := range map[string]string{
		"mine/f": "700/644", "mine/sub/f": "700/755/644", "mine/team": "750:$OWN/644", "mine/known": "711/644", "bobs/f": "700/644",
	} {
		deliverAs(t, s, "ann", name, withGroups(dir, modes))
	}
	hosttest.WantModes(t, dir, map[string]string{
		"mine": "drwxr-xr-x", "mine/f": "-rw-------", "mine/sub": "drwx------", "mine/team": "-rw-r-----", "mine/known": "-rw-r--r--",
		"bobs": "drwxr-xr-x", "bobs/f": "-rw-------",
	})
}

func TestAPrivateDirectoryIsPrivateFromItsCreation(t *testing.T) {
	withUmask(t, 0o022)
	dir := t.TempDir()
	s := open(t, preserving(dir))
	s.names.Lock()
	defer s.names.Unlock()
	check.NoError(t, s.makeDirs(&fileguard.Terms{}, "a/b/f", disk.ParseModes("700/755/644")))
	check.NoError(t, s.makeDirs(&fileguard.Terms{}, "c/empty/", disk.ParseModes("755/700/")))
	hosttest.WantModes(t, dir, map[string]string{"a": "drwx------", "a/b": "drwxr-xr-x", "c": "drwxr-xr-x", "c/empty": "drwx------"})
}
