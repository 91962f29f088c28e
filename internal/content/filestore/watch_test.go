package filestore

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"
)

// unscanned opens a directory whose changes are detected only through notifications.
func unscanned(t *testing.T, dir string) *Store {
	t.Helper()
	if !canWatch {
		t.Skip("directories are only scanned on this system")
	}
	probe, err := newWatch(dir, nil)
	if err != nil {
		t.Skipf("the system reports no changes: %v", err)
	}
	if err := probe.Close(); err != nil {
		t.Fatal(err)
	}
	cfg := quick(dir)
	cfg.Scan = time.Hour
	return open(t, cfg)
}

func rename(t *testing.T, dir, from, to string) {
	t.Helper()
	if err := os.Rename(filepath.Join(dir, from), filepath.Join(dir, to)); err != nil {
		t.Fatal(err)
	}
}

func TestRenamedDirectoryKeepsItsWatches(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("Windows renames no folder while one in it is watched")
	}
	dir := t.TempDir()
	write(t, dir, "old/deep/1", "1")
	s := unscanned(t, dir)
	entries(t, s, "old/deep/1")
	rename(t, dir, "old", "new")
	entries(t, s, "new/deep/1")
	write(t, dir, "new/deep/2", "2")
	entries(t, s, "new/deep/1", "new/deep/2")

	// Another directory takes the name at once.
	rename(t, dir, "new", "old")
	write(t, dir, "new/deep/3", "3")
	entries(t, s, "new/deep/3", "old/deep/1", "old/deep/2")
	write(t, dir, "new/deep/4", "4")
	write(t, dir, "old/deep/5", "5")
	entries(t, s, "new/deep/3", "new/deep/4", "old/deep/1", "old/deep/2", "old/deep/5")
}

func TestWindowsAndSystemsWithKqueueOnlyScan(t *testing.T) {
	for system, want := range map[string]bool{
		"linux": true, "android": true, "windows": false,
		"darwin": false, "ios": false, "freebsd": false, "netbsd": false, "openbsd": false, "dragonfly": false,
	} {
		if got := canWatchOn(system, "arm64"); got != want {
			t.Errorf("%s: watches directories: %v, want %v", system, got, want)
		}
	}
}
