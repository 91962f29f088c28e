//go:build unix

package track

import (
	"log/slog"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestHowLongADirectoryWaitsForItsDeletions(t *testing.T) {
	t.Parallel()
	long.Only(t)
	repeatCheck := func(c *trackedCopy, times int) {
		for range times {
			c.checkOpenings()
		}
	}
	for name, row := range map[string]struct {
		events func(t *testing.T, c *trackedCopy, src, dst string)
		opens  bool
	}{
		"both are deleted": {opens: true, events: func(t *testing.T, c *trackedCopy, _, dst string) {
			remove(t, dst+"/d/a", dst+"/d/b")
			c.checkOpenings()
		}},
		"another file is lost later": {opens: true, events: func(t *testing.T, c *trackedCopy, src, dst string) {
			remove(t, dst+"/d/a", dst+"/d/b", src+"/d/later")
			c.checkOpenings()
		}},
		"both are back in the source": {opens: true, events: func(t *testing.T, c *trackedCopy, src, _ string) {
			hosttest.WriteFiles(t, src, "d/a", "d/b")
			c.checkOpenings()
		}},
		"the deletions stall": {opens: true, events: func(_ *testing.T, c *trackedCopy, _, _ string) {
			repeatCheck(c, maxStalledChecks)
		}},
		"the deletions are slow": {events: func(t *testing.T, c *trackedCopy, _, dst string) {
			repeatCheck(c, maxStalledChecks-1)
			remove(t, dst+"/d/a")
			repeatCheck(c, maxStalledChecks)
		}},
		"it opens a second time": {events: func(t *testing.T, c *trackedCopy, src, dst string) {
			remove(t, dst+"/d/a", dst+"/d/b")
			c.checkOpenings()
			hosttest.Chmod(t, src+"/d", 0o700)
			c.mirrorDir("d")
			remove(t, src+"/d/later")
			hosttest.Chmod(t, src+"/d", 0o755)
			c.mirrorDir("d")
		}},
		"the run keeps both": {opens: true, events: func(t *testing.T, c *trackedCopy, _, _ string) {
			check.NoError(t, c.finishOpenings(false))
		}},
		"the run is interrupted": {events: func(t *testing.T, c *trackedCopy, _, _ string) {
			check.NoError(t, c.finishOpenings(true))
		}},
		"only other deletions are left": {opens: true, events: func(t *testing.T, c *trackedCopy, _, dst string) {
			remove(t, dst+"/d/a", dst+"/d/b")
			check.NoError(t, c.finishOpenings(true))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			src, dst := t.TempDir(), t.TempDir()
			hosttest.WriteFiles(t, src, "d/a", "d/b", "d/later")
			hosttest.Chmod(t, src+"/d", 0o700)
			mirrorOnce(t, src, dst, 0)
			remove(t, src+"/d/a", src+"/d/b")
			hosttest.Chmod(t, src+"/d", 0o755)

			c := check.Must((&Mirror{Source: src, Dest: dst}).openCopy(slog.New(slog.DiscardHandler)))
			defer func() { check.NoError(t, c.Close()) }()
			c.mirrorDir("d")
			row.events(t, c, src, dst)
			check.Equal(t, "the directory is open", hosttest.Mode(dst+"/d") == "drwxr-xr-x", row.opens)
		})
	}
}

func TestADirectoryDoesNotWaitForCopiesThatStay(t *testing.T) {
	t.Parallel()
	long.Only(t)
	edit := func(t *testing.T, _, dst string) { hosttest.WriteFile(t, dst+"/d/sub/gone", "mine") }
	linkInSource := func(t *testing.T, src, _ string) { hosttest.Symlink(t, "../kept", src+"/d/sub/gone") }
	linkInCopy := func(t *testing.T, _, dst string) {
		remove(t, dst+"/d/sub/gone")
		hosttest.Symlink(t, "../kept", dst+"/d/sub/gone")
	}
	pipe := func(t *testing.T, src, _ string) { check.NoError(t, unix.Mkfifo(src+"/d/sub/gone", 0o600)) }
	displace := func(t *testing.T, src, _ string) {
		remove(t, src+"/d/sub")
		hosttest.WriteFiles(t, src, "d/sub")
	}
	for name, row := range map[string]struct {
		first   string                              // the flags of the first run
		after   func(t *testing.T, src, dst string) // what follows the deletion
		second  Mirror
		exclude string
		opens   bool
	}{
		"the copy goes":                  {},
		"a mirror's copy goes":           {first: "--mirror", second: Mirror{Prune: true}},
		"a skipped link replaces it":     {after: linkInSource},
		"displaced without a record":     {first: "--read-only", after: displace, second: Mirror{ReadOnly: true}},
		"displaced in a new mirror":      {after: displace, second: Mirror{Prune: true}},
		"modified":                       {after: edit, opens: true},
		"modified in a mirror":           {first: "--mirror", after: edit, second: Mirror{Prune: true}, opens: true},
		"the user's link replaces it":    {after: linkInCopy, opens: true},
		"a pipe replaces it in a mirror": {first: "--mirror", after: pipe, second: Mirror{Prune: true}, opens: true},
		"excluded":                       {exclude: "gone", opens: true},
		"excluded from a mirror":         {first: "--mirror", second: Mirror{Prune: true}, exclude: "gone", opens: true},
		"the source has no record":       {first: "--read-only", second: Mirror{ReadOnly: true}, opens: true},
		"a mirror has never seen it":     {second: Mirror{Prune: true}, opens: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			src, dst := t.TempDir(), t.TempDir()
			hosttest.WriteFiles(t, src, "d/sub/gone", "d/kept")
			hosttest.Chmod(t, src+"/d", 0o700)
			first := clitest.Start(t, nil, append([]string{"track", src, dst, "--once"}, strings.Fields(row.first)...)...)
			clitest.WantEnd(t, first, first.Exit(), 0)
			remove(t, src+"/d/sub/gone")
			if row.after != nil {
				row.after(t, src, dst)
			}
			hosttest.Chmod(t, src+"/d", 0o755)

			m := row.second
			m.Source = src
			m.Dest = dst
			if row.exclude != "" {
				check.NoError(t, m.Exclude.Set(row.exclude))
			}
			c := check.Must(m.openCopy(slog.New(slog.DiscardHandler)))
			defer func() { check.NoError(t, c.Close()) }()
			store := check.Must(m.openSource(c))
			defer func() { check.NoError(t, store.Close()) }()
			check.Must(m.scan(t.Context(), store, c))
			check.Equal(t, "the directory is open", hosttest.Mode(dst+"/d") == "drwxr-xr-x", row.opens)
		})
	}
}

func remove(t *testing.T, paths ...string) {
	t.Helper()
	for _, path := range paths {
		check.NoError(t, os.Remove(path))
	}
}
