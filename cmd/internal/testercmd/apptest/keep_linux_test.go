package apptest

import (
	"encoding/gob"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func wantEntries(t *testing.T, dir, want string) {
	t.Helper()
	names, err := fs.Glob(os.DirFS(dir), "*")
	if got := strings.Join(names, " "); err != nil || got != want {
		t.Errorf("%s contains %q, want %q: %v", filepath.Base(dir), got, want, err)
	}
}

func TestOnlyTheInitialFilesOfTheRealDirectoryAreReplaced(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"host/old", "disk/new/file", "other/old"} {
		hosttest.WriteFile(t, name, "")
	}
	hidden, err := openHidden("host")
	must(t, err)
	defer hidden.root.Close()
	hosttest.WriteFile(t, "host/added", "")
	must(t, os.Rename("host", "moved"))
	must(t, os.Symlink("other", "host"))

	if hidden.replace(t.Context(), "absent") == nil {
		t.Error("a failed copy was not reported")
	}
	wantEntries(t, "moved", "added old")
	l := &lab{hosts: []*host{{name: "host-1", disk: &hostDisk{hidden: hidden, mountPoint: t.TempDir(), isCut: true}}}, messages: gob.NewEncoder(io.Discard)}
	if err := l.keepFiles(t.Context()); err == nil || !strings.Contains(err.Error(), "host-1 could not be kept") {
		t.Errorf("after a failed power cut: %v", err)
	}
	wantEntries(t, "moved", "added old")
	must(t, hidden.replace(t.Context(), "disk"))
	wantEntries(t, "moved", "added new")
	wantEntries(t, "other", "old")
}

func TestADirectoryWithAMountPointGetsNoDisk(t *testing.T) {
	if err := checkNoMounts(t.TempDir()); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat("/dev/pts/ptmx"); err == nil && checkNoMounts("/dev") == nil {
		t.Error("/dev/pts was not found")
	}
}
