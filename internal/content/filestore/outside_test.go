package filestore

import (
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"
	"time"
)

// linkMany links more files than one check covers in turn, and returns their number.
func linkMany(t *testing.T, s *Store, dir string) int {
	t.Helper()
	const n = 3 * watchedPerCheck
	for i := range n {
		name := strconv.Itoa(i)
		write(t, dir, name, "first")
		if err := s.Link(name, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	count(t, s, n)
	return n
}

func TestManyLinkedFilesAreFollowed(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, cfg Config) {
		data := cfg.Dir
		cfg.InMemory = true
		s := open(t, cfg)
		n := linkMany(t, s, filepath.Join(data, "live"))
		write(t, data, "live/7", "second")
		becomes(t, s, "7", "second")
		if err := os.Remove(filepath.Join(data, "live", "8")); err != nil {
			t.Fatal(err)
		}
		count(t, s, n-1)
		write(t, data, "live/8", "back")
		becomes(t, s, "8", "back")

		rename(t, data, "live", "gone")
		write(t, data, "live/9", "another folder")
		becomes(t, s, "9", "another folder")
		count(t, s, 1)
	})
}

func TestLinkedFilesGetChangeNotifications(t *testing.T) {
	if !canWatch {
		t.Skipf("linked files are not watched on %s", runtime.GOOS)
	}
	dir := t.TempDir()
	write(t, dir, "file", "first")
	var o linkedFiles
	defer o.reset()
	o.note("name", filepath.Join(dir, "file"))
	fresh := o.watchFresh(func(string, fs.FileInfo) bool { return false })
	if o.watcher == nil || o.failed {
		t.Skip("the system reports no changes")
	}
	if len(fresh) != 1 {
		t.Fatalf("newly watched: %q", fresh)
	}
	write(t, dir, "other", "not linked")
	write(t, dir, "file", "second")
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for begin := time.Now(); time.Since(begin) < soon; <-tick.C {
		if names, _ := o.fetch(); len(names) == 1 && names[0] == "name" {
			return
		}
	}
	t.Error("the change was not reported")
}

func TestTheTimeUntilAPollCountsForHalfOfQuiet(t *testing.T) {
	s := &Store{cfg: Config{Quiet: 10 * time.Second}}
	now := time.Now()
	for age, want := range map[time.Duration]time.Duration{-time.Hour: 0, time.Second: time.Second, 9 * time.Second: 5 * time.Second} {
		if got := now.Sub(s.stableSince(now.Add(-age), now)); got != want {
			t.Errorf("a change %s ago counts for %s, want %s", age, got, want)
		}
	}
}
