package apptest

import (
	"encoding/gob"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/testfiles"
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
		testfiles.Write(t, name, "")
	}
	hidden, err := openHidden("host")
	must(t, err)
	defer hidden.root.Close()
	testfiles.Write(t, "host/added", "")
	must(t, os.Rename("host", "moved"))
	must(t, os.Symlink("other", "host"))

	if hidden.replace(t.Context(), "absent") == nil {
		t.Error("a failed copy was not reported")
	}
	wantEntries(t, "moved", "added old")
	l := &lab{hosts: []*host{{name: "host-1", disk: &disk{hidden: hidden, mountPoint: t.TempDir(), isCut: true}}}, messages: gob.NewEncoder(io.Discard)}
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

func TestARestartSparesTheToolsOfOtherFaultsAndIsRecordedWithItsRealEnd(t *testing.T) {
	needFlag(t)
	cfg := Config{Ready: "test -e host-1/ready && test -e host-2/ready", ReadyTimeout: time.Minute}
	const plan = "hosts 2\nduration 2s\n0.1s 0.2s restart host-1\n0.1s 0.2s restart host-2\n0.1s 0.1s reset host-1\n0.1s 0.2s address host-1\n" +
		"0.3s 0.4s split host-1\n1s 1.1s kill host-2"
	r, timeline := runScript(t, withPlan(t, cfg, plan), `test $ZYRE_TESTER_HOST = 1 -o -e ready || trap 'sleep 5; exit' TERM; touch ready; sleep 3600 & wait`)
	if !r.OK() {
		t.Fatalf("%s %+v", r.Incomplete, r.Checks)
	}
	if _, later, _ := strings.Cut(timeline, "host-2 restarts"); strings.Contains(later, "split") || !strings.Contains(later, "host-2 is killed") {
		t.Errorf("the slow restart has delayed the split, or overlapped with the kill:\n%s", timeline)
	}
	for _, f := range r.Record.Faults {
		if f.Kind == Restart && f.Hosts[0] == 2 && f.End-f.Start < 5*time.Second {
			t.Errorf("the slow restart is recorded from %v to %v", f.Start, f.End)
		}
	}
}

func TestARepeatIsAsPrivateAsTheFirstRun(t *testing.T) {
	cfg := Config{Dir: filepath.Join(t.TempDir(), "run"), From: FromEmpty}
	must(t, os.Mkdir(cfg.Dir, 0o700))
	must(t, cfg.PrepareDir(t.Context()))
	if info, err := os.Stat(cfg.FilesDir()); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("got %v, %v", info, err)
	}
}

func TestSnapshotsSpareOtherFilesAndWarnAboutLinkedHosts(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	snapshots, err := cacheDir("snapshots")
	must(t, err)
	testfiles.Write(t, filepath.Join(snapshots, "mine"), "")
	cfg := Config{Dir: t.TempDir()}
	testfiles.Write(t, filepath.Join(cfg.Dir, "file"), "")
	for range maxSnapshots + 1 {
		must(t, cfg.PrepareDir(t.Context()))
	}
	if left, _ := os.ReadDir(snapshots); len(left) != maxSnapshots+1 || left[0].Name() != "mine" {
		t.Errorf("the cache contains %v", left)
	}
	must(t, os.Symlink(t.TempDir(), filepath.Join(cfg.Dir, "host-1")))
	must(t, cfg.PrepareDir(t.Context()))
	if !strings.Contains(cfg.warning, "host-1 is a link") {
		t.Errorf("the warning is %q", cfg.warning)
	}
}

func TestAProgramMayUseTheBuiltinsOfItsShell(t *testing.T) {
	cfg := Config{Command: []string{"bash", "-c", "declare -A seen; exec sleep 5"}}
	if !hasTool("bash") {
		t.Skip("needs bash")
	}
	must(t, cfg.CheckCommands())
}
