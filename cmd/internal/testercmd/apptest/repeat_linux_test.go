package apptest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestSnapshotsAreLimitedAndPrivate(t *testing.T) {
	hosttest.NewHome(t)
	cfg := Config{Dir: t.TempDir()}
	check.NoError(t, os.WriteFile(filepath.Join(cfg.Dir, "secret"), nil, 0o644))
	for range maxSnapshots + 1 {
		check.NoError(t, cfg.PrepareDir(t.Context()))
	}
	outer := filepath.Dir(cfg.snapshot)
	info, err := os.Stat(outer)
	check.NoError(t, err)
	if entries, _ := filepath.Glob(filepath.Join(filepath.Dir(outer), snapshotPrefix+"*")); len(entries) != maxSnapshots || info.Mode().Perm() != 0o700 {
		t.Errorf("%d snapshots, with mode %v", len(entries), info.Mode())
	}
}

func TestARepeatWarnsIfTheFilesCannotBeSaved(t *testing.T) {
	hosttest.NewHome(t)
	large := t.TempDir()
	check.NoError(t, os.WriteFile(filepath.Join(large, "data"), nil, 0o644))
	check.NoError(t, os.Truncate(filepath.Join(large, "data"), maxSnapshotSize+1))
	for _, c := range []struct{ dir, want string }{{large, "more than 256 MiB"}, {os.Getenv("XDG_CACHE_HOME"), "the cache directory"}} {
		cfg := Config{Dir: c.dir}
		check.NoError(t, cfg.PrepareDir(t.Context()))
		if line := cfg.CommandLine(); !strings.Contains(cfg.warning, c.want) || !strings.Contains(line, fmt.Sprint("--from ", Quote(c.dir+"/."))) {
			t.Errorf("warning %q, want %q; command %s", cfg.warning, c.want, line)
		}
	}
}

func TestARepeatIsAsPrivateAsTheFirstRun(t *testing.T) {
	cfg := Config{Dir: filepath.Join(t.TempDir(), "run"), From: FromEmpty}
	check.NoError(t, os.Mkdir(cfg.Dir, 0o700))
	check.NoError(t, cfg.PrepareDir(t.Context()))
	if info, err := os.Stat(cfg.FilesDir()); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("got %v, %v", info, err)
	}
}

func TestSnapshotsSpareOtherFilesAndWarnAboutLinkedHosts(t *testing.T) {
	hosttest.NewHome(t)
	snapshots, err := cacheDir("snapshots")
	check.NoError(t, err)
	hosttest.WriteFile(t, filepath.Join(snapshots, "mine"), "")
	cfg := Config{Dir: t.TempDir()}
	hosttest.WriteFile(t, filepath.Join(cfg.Dir, "file"), "")
	for range maxSnapshots + 1 {
		check.NoError(t, cfg.PrepareDir(t.Context()))
	}
	isMine := func(e os.DirEntry) bool { return e.Name() == "mine" }
	if left, _ := os.ReadDir(snapshots); len(left) != maxSnapshots+2 || !slices.ContainsFunc(left, isMine) {
		t.Errorf("the cache contains %v", left)
	}
	check.NoError(t, os.Symlink(t.TempDir(), filepath.Join(cfg.Dir, "host-1")))
	check.NoError(t, cfg.PrepareDir(t.Context()))
	if !strings.Contains(cfg.warning, "host-1 is a link") {
		t.Errorf("the warning is %q", cfg.warning)
	}
}

func TestARepeatUsesTheUsersEditsButNotTheResultsOfRuns(t *testing.T) {
	hosttest.NewHome(t)
	t.Chdir(t.TempDir())
	write := func(text string, names ...string) {
		for _, name := range names {
			hosttest.WriteFile(t, filepath.Join("run", name), text)
		}
	}
	write("old", "host-1/app.conf", "host-1/rewritten.conf", "host-1/data", "during.sh")
	first := Config{Dir: "run"}
	check.NoError(t, first.PrepareDir(t.Context()))
	write("first run", "host-1/rewritten.conf", "host-1/data", "host-1/result", "during.sh")
	write("edit", "host-1/outside")
	first.FinishDir("host-1/outside")
	write("edit", "host-1/app.conf", "host-1/rewritten.conf", "host-1/result", "lib/new.py")
	second := Config{Dir: "run"}
	check.NoError(t, second.PrepareDir(t.Context()))
	write("the second run", "host-1/data", "host-1/later")

	repeat := Config{Dir: "run", From: first.snapshot}
	check.NoError(t, repeat.PrepareDir(t.Context()))
	if !strings.Contains(repeat.warning, "a run there has not finished") {
		t.Errorf("during a run, the warning is %q", repeat.warning)
	}
	second.FinishDir()
	check.NoError(t, repeat.PrepareDir(t.Context()))
	for name, want := range map[string]string{
		"host-1/app.conf": "edit", "host-1/rewritten.conf": "edit", "lib/new.py": "edit", "host-1/outside": "edit",
		"host-1/data": "old", "during.sh": "old", "host-1/result": "", "host-1/later": "",
	} {
		if got, _ := os.ReadFile(filepath.Join(repeat.FilesDir(), name)); string(got) != want {
			t.Errorf("%s contains %q, want %q", name, got, want)
		}
	}
	if !strings.Contains(repeat.warning, "version of host-1/app.conf ") || !strings.HasSuffix(repeat.warning, "during a run: during.sh") {
		t.Errorf("the warning is %q", repeat.warning)
	}
}

func TestSavingAPlanKeepsEdits(t *testing.T) {
	hosttest.NewHome(t)
	for _, dir := range []string{"", t.TempDir()} {
		r := newReport(Config{Hosts: 1, Duration: MinDuration, Dir: dir})
		edited, err := r.Config.SavePlan()
		check.NoError(t, err)
		hosttest.WriteFile(t, edited, "# mine")
		saved, err := r.SavePlan()
		check.NoError(t, err)
		for path, want := range map[string]string{edited: "# mine", saved: r.Record.String()} {
			if got, _ := os.ReadFile(path); string(got) != want || saved == edited {
				t.Errorf("%s contains %q, want %q", path, got, want)
			}
		}
	}
}
