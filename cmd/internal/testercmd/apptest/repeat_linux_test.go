package apptest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestSnapshotsAreLimitedAndPrivate(t *testing.T) {
	useNewCache(t)
	cfg := Config{Dir: t.TempDir()}
	must(t, os.WriteFile(filepath.Join(cfg.Dir, "secret"), nil, 0o644))
	for range maxSnapshots + 1 {
		must(t, cfg.PrepareDir(t.Context()))
	}
	outer := filepath.Dir(cfg.snapshot)
	info, err := os.Stat(outer)
	must(t, err)
	if entries, _ := os.ReadDir(filepath.Dir(outer)); len(entries) != maxSnapshots || info.Mode().Perm() != 0o700 {
		t.Errorf("%d snapshots, with mode %v", len(entries), info.Mode())
	}
}

func TestARepeatWarnsIfTheFilesCannotBeSaved(t *testing.T) {
	useNewCache(t)
	large := t.TempDir()
	must(t, os.WriteFile(filepath.Join(large, "data"), nil, 0o644))
	must(t, os.Truncate(filepath.Join(large, "data"), maxSnapshotSize+1))
	for _, c := range []struct{ dir, want string }{{large, "more than 256 MiB"}, {os.Getenv("XDG_CACHE_HOME"), "the cache directory"}} {
		cfg := Config{Dir: c.dir}
		must(t, cfg.PrepareDir(t.Context()))
		if line := cfg.CommandLine(); !strings.Contains(cfg.warning, c.want) || !strings.Contains(line, fmt.Sprint("--from ", Quote(c.dir+"/."))) {
			t.Errorf("warning %q, want %q; command %s", cfg.warning, c.want, line)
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
	useNewCache(t)
	snapshots, err := cacheDir("snapshots")
	must(t, err)
	hosttest.WriteFile(t, filepath.Join(snapshots, "mine"), "")
	cfg := Config{Dir: t.TempDir()}
	hosttest.WriteFile(t, filepath.Join(cfg.Dir, "file"), "")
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
