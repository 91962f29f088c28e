package apptest

import (
	"encoding/gob"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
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
	check.NoError(t, err)
	defer hidden.root.Close()
	hosttest.WriteFile(t, "host/added", "")
	check.NoError(t, os.Rename("host", "moved"))
	check.NoError(t, os.Symlink("other", "host"))

	if _, err := hidden.merge(t.Context(), "absent"); err == nil {
		t.Error("a failed copy was not reported")
	}
	wantEntries(t, "moved", "added old")
	l := &lab{hosts: []*host{{name: "host-1", disk: &hostDisk{hidden: hidden, mountPoint: t.TempDir(), isCut: true}}}, messages: gob.NewEncoder(io.Discard)}
	if err := l.keepFiles(t.Context()); err == nil || !strings.Contains(err.Error(), "host-1 could not be kept") {
		t.Errorf("after a failed power cut: %v", err)
	}
	wantEntries(t, "moved", "added old")
	_, err = hidden.merge(t.Context(), "disk")
	check.NoError(t, err)
	wantEntries(t, "moved", "added new")
	wantEntries(t, "other", "old")
}

func TestChangesFromOutsideSurviveTheCopyFromADisk(t *testing.T) {
	t.Chdir(t.TempDir())
	shell := func(script string) string {
		t.Helper()
		out, err := exec.Command(shellPath, "-ec", script).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	shell(`mkdir -p host/conf host/gone host/emptied host/$(printf '\377'); cd host
		for f in conf/edited conf/saved conf/deleted conf/renamed conf/both conf/same conf/kept gone/a gone/b emptied/a data; do echo old >$f; done`)
	hidden, err := openHidden("host")
	check.NoError(t, err)
	defer hidden.root.Close()
	shell(`cp -a host disk; cd disk; rm -r conf/kept emptied
		for f in conf/both conf/twice gone/b data; do echo program >$f; done
		cd ../host; rm -r gone conf/deleted; mv conf/renamed conf/moved
		for f in conf/edited conf/temp conf/both conf/twice conf/kept emptied/new; do echo user >$f; done; mv conf/temp conf/saved`)

	note, err := hidden.merge(t.Context(), "disk")
	check.NoError(t, err)
	got := shell(`cd host; grep -r . | sed 's/^from-disk-[^/]*/aside/' | LC_ALL=C sort | xargs`)
	const want = "aside/conf/both:program aside/conf/twice:program conf/both:user conf/edited:user conf/kept:user conf/moved:old " +
		"conf/same:old conf/saved:user conf/twice:user data:program emptied/new:user gone/b:program\n"
	if got != want {
		t.Errorf("got  %swant %s", got, want)
	}
	l := &lab{hosts: []*host{{name: "host-1", disk: &hostDisk{hidden: hidden}}}}
	if edited := l.editedFiles(); !slices.Contains(edited, "host-1/conf/edited") || slices.Contains(edited, "host-1/data") {
		t.Errorf("the user's edits are %q", edited)
	}
	if !strings.Contains(note, "conf/both conf/deleted conf/edited") || !strings.Contains(note, "files are in from-disk-") {
		t.Errorf("the note is %q", note)
	}
}

func TestAFailedCopyFromADiskReportsOneFileByItsName(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"disk/a", "disk/b", "host/a/file", "host/b/file"} {
		hosttest.WriteFile(t, name, "")
	}
	hidden, err := openHidden("host")
	check.NoError(t, err)
	defer hidden.root.Close()
	if err := hidden.copyInto(t.Context(), ".", "disk"); err == nil || strings.Contains(err.Error(), "\n") || strings.Contains(err.Error(), "/proc/") {
		t.Errorf("got %v", err)
	}
}

func TestADirectoryWithAMountPointGetsNoDisk(t *testing.T) {
	if err := checkNoMounts(t.TempDir()); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat("/dev/pts/ptmx"); err == nil && checkNoMounts("/dev") == nil {
		t.Error("/dev/pts was not found")
	}
}
