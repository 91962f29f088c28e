//go:build unix

package filestore

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// withUmask sets the umask, so the test must not be parallel.
func withUmask(t *testing.T, mask int) {
	old := syscall.Umask(mask)
	t.Cleanup(func() { syscall.Umask(old) })
}

func preserving(dir string) Config {
	cfg := quick(dir)
	cfg.Preserve = LimitedModes
	return cfg
}

// deliverAs stores a file with modes for an owner.
func deliverAs(t *testing.T, s *Store, owner, name, modes string) {
	t.Helper()
	want := announced(name, nil)
	want.Modes = modes
	p, err := s.Create(t.Context(), want)
	if err == nil {
		_, err = p.(Partial).CommitWith(t.Context(), want, fileguard.Terms{Owner: owner})
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestAnUpdateKeepsThePermissions(t *testing.T) {
	withUmask(t, 0o027)
	dir := t.TempDir()
	s := open(t, quick(dir))
	for name, mode := range map[string]fs.FileMode{"private": 0o600, "setuid": fs.ModeSetuid | 0o755, "read-only": 0o444} {
		write(t, dir, name, "old")
		hosttest.Chmod(t, filepath.Join(dir, name), mode)
		deliverAs(t, s, "ann", name, "666")
	}
	deliverAs(t, s, "ann", "new", "777")
	hosttest.WantModes(t, dir, map[string]string{
		"private": "-rw-------", "setuid": "-rwxr-xr-x", "read-only": "-rw-r--r--", "new": "-rw-r-----",
	})
}

func TestAPartialFileIsPrivate(t *testing.T) {
	withUmask(t, 0)
	dir := t.TempDir()
	if _, err := open(t, quick(dir)).Create(t.Context(), announced("file", []byte("x"))); err != nil {
		t.Fatal(err)
	}
	data, _ := partNames("file")
	hosttest.WantModes(t, dir, map[string]string{ownDir: "drwx------", partDirName + "/" + data: "-rw-------"})
}

func TestAnnouncedModesAreLimited(t *testing.T) {
	withUmask(t, 0o027)
	dir := t.TempDir()
	root := hosttest.Mode(dir)
	s := open(t, preserving(dir))
	deliverAs(t, s, "ann", "all/file", "777/7777/7777")
	deliverAs(t, s, "ann", "none/file", "0/0")
	deliverAs(t, s, "ann", "invalid", "rw")
	hosttest.WantModes(t, dir, map[string]string{
		".": root, "all": "drwxr-x---", "all/file": "-rwxr-x---",
		"none": "drwx------", "none/file": "-rw-------", "invalid": "-rw-r-----",
	})
}

func TestAChangeOfModeAloneIsLimited(t *testing.T) {
	withUmask(t, 0o027)
	dir := t.TempDir()
	s := open(t, preserving(dir))
	for name, modes := range map[string]string{"all": "7777", "none": "0"} {
		deliverAs(t, s, "ann", name, "640")
		changed := announced(name, nil)
		changed.Modes = modes
		if err := s.SetModes(t.Context(), changed, fileguard.Terms{Owner: "ann"}); err != nil {
			t.Fatal(err)
		}
	}
	hosttest.WantModes(t, dir, map[string]string{"all": "-rwxr-x---", "none": "-rw-------"})
}

// openWithOldFiles delivers files with the content "old" to a store whose scanner reads no later change.
func openWithOldFiles(t *testing.T, names ...string) (*Store, string) {
	withUmask(t, 0o022)
	dir := t.TempDir()
	cfg := preserving(dir)
	cfg.Quiet = time.Hour
	s := open(t, cfg)
	for _, name := range names {
		e := announced(name, []byte("old"))
		p := check.Must(s.Create(t.Context(), e))
		check.Must(p.WriteAt([]byte("old"), 0))
		check.Must(p.Commit(t.Context(), e))
	}
	return s, dir
}

func TestModesReachATouchedFileBeforeTheScannerDoes(t *testing.T) {
	s, dir := openWithOldFiles(t, "touched", "edited")
	for name, text := range map[string]string{"touched": "old", "edited": "new"} {
		e := announced(name, []byte("old"))
		hosttest.WriteFile(t, filepath.Join(dir, name), text)
		hosttest.Chmod(t, filepath.Join(dir, name), 0o644)
		check.NoError(t, os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Now().Add(time.Second)))
		e.Modes = "600"
		check.NoError(t, s.SetModes(t.Context(), e, fileguard.Terms{}))
	}
	hosttest.WantModes(t, dir, map[string]string{"touched": "-rw-------", "edited": "-rw-r--r--"})
}

func TestAnEditThatKeepsSizeAndTimeGainsNoPermissions(t *testing.T) {
	s, dir := openWithOldFiles(t, "rewritten", "edited")
	for name, text := range map[string]string{"rewritten": "old", "edited": "new"} {
		path := filepath.Join(dir, name)
		e := announced(name, []byte("old"))
		before := check.Must(os.Stat(path))
		hosttest.WriteFile(t, path, text)
		hosttest.Chmod(t, path, 0o600)
		check.Eventually(t, "a new ctime", func() bool {
			check.NoError(t, os.Chtimes(path, time.Time{}, before.ModTime()))
			return stampOf(check.Must(os.Stat(path))) != stampOf(before)
		})
		e.Modes = "644"
		check.NoError(t, s.SetModes(t.Context(), e, fileguard.Terms{}))
	}
	hosttest.WantModes(t, dir, map[string]string{"rewritten": "-rw-r--r--", "edited": "-rw-------"})
}

func TestOnlyItsOwnerMakesADirectoryMoreAccessible(t *testing.T) {
	withUmask(t, 0o022)
	dir := t.TempDir()
	hosttest.Mkdir(t, filepath.Join(dir, "local"), 0o750)
	s := open(t, preserving(dir))
	deliverAs(t, s, "ann", "anns/a", "700/644")
	deliverAs(t, s, "bob", "anns/b", "755/644")
	deliverAs(t, s, "bob", "local/b", "715/644")
	hosttest.WantModes(t, dir, map[string]string{"anns": "drwx------", "local": "drwx--x---"})
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	deliverAs(t, open(t, preserving(dir)), "ann", "anns/c", "755/644")
	hosttest.WantModes(t, dir, map[string]string{"anns": "drwxr-xr-x"})
}

func TestAReadOnlyDirectoryOfTheUserStaysReadOnly(t *testing.T) {
	withUmask(t, 0o022)
	dir := t.TempDir()
	locked := filepath.Join(dir, "locked")
	hosttest.Mkdir(t, locked, 0o755)
	hosttest.Mkdir(t, filepath.Join(locked, "drop"), 0o755)
	hosttest.Chmod(t, locked, 0o555)
	defer hosttest.Chmod(t, locked, 0o755)
	deliverAs(t, open(t, preserving(dir)), "ann", "locked/drop/a", "755/0/644")
	hosttest.WantModes(t, dir, map[string]string{"locked": "dr-xr-xr-x", "locked/drop": "drwx------"})
}

func TestModesDoNotFollowLinksOrChangeOtherContent(t *testing.T) {
	withUmask(t, 0o022)
	dir := t.TempDir()
	s := open(t, preserving(dir))
	deliverAs(t, s, "ann", "real/file", "700/600")
	if err := os.Symlink("real", filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	terms := fileguard.Terms{Owner: "ann"}
	for _, name := range []string{"link", "link/inner", "real/file", "../out", ".filemq/inner"} {
		if err := s.SetModes(t.Context(), filemq.Entry{Path: name, Modes: "755/755/"}, terms); err == nil {
			t.Errorf("%s was accepted as a directory", name)
		}
	}
	other := announced("real/file", []byte("other"))
	other.Modes = "755/644"
	if err := s.SetModes(t.Context(), other, terms); err != nil {
		t.Error(err)
	}
	hosttest.WantModes(t, dir, map[string]string{"real": "drwx------", "real/file": "-rw-------", "real/inner": hosttest.Gone})
}

func TestEmptyDirectoriesAreLimited(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := open(t, preserving(dir))
	s.emptyDirs = maxEmptyDirs - 3
	for _, step := range []struct {
		name string
		want error
	}{{"a/b", nil}, {"c/d", filemq.ErrFull}, {"a/e", nil}, {"f", filemq.ErrFull}, {"a/b", nil}} {
		if err := s.SetModes(t.Context(), filemq.Entry{Path: step.name, Modes: "700/"}, fileguard.Terms{}); !errors.Is(err, step.want) {
			t.Errorf("%s: %v, want %v", step.name, err, step.want)
		}
	}
	if err := errors.Join(s.Close(), os.Remove(filepath.Join(dir, "a", "e"))); err != nil {
		t.Fatal(err)
	}
	if n := open(t, preserving(dir)).emptyDirs; n != 2 {
		t.Errorf("%d directories count after a restart, want 2", n)
	}
}

func TestADirectoryFollowsItsSourceAboveOneOfTheUser(t *testing.T) {
	withUmask(t, 0o022)
	dir := t.TempDir()
	s := open(t, preserving(dir))
	check.NoError(t, s.SetModes(t.Context(), filemq.Entry{Path: "sent", Modes: "755/"}, fileguard.Terms{}))
	hosttest.Mkdir(t, filepath.Join(dir, "sent/mine"), 0o755)
	check.NoError(t, s.SetModes(t.Context(), filemq.Entry{Path: "sent/mine", Modes: "700/700/"}, fileguard.Terms{}))
	hosttest.WantModes(t, dir, map[string]string{"sent": "drwx------", "sent/mine": "drwxr-xr-x"})
}
