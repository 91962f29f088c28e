package apptest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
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
