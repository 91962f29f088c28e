//go:build unix

package track

import (
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// Users remove a secret from a private directory before they give others access to it.
func TestADirectoryStaysPrivateWhileItHasACopyThatTheSourceLacks(t *testing.T) {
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
		first, second string                              // the flags of each run
		after         func(t *testing.T, src, dst string) // what follows the deletion
		stays         bool
	}{
		"the copy goes":                  {},
		"a mirror's copy goes":           {first: "--mirror", second: "--mirror"},
		"a mirror has never seen it":     {second: "--mirror"},
		"a skipped link replaces it":     {after: linkInSource},
		"displaced without a record":     {first: "--read-only", after: displace, second: "--read-only"},
		"displaced in a new mirror":      {after: displace, second: "--mirror"},
		"modified":                       {after: edit, stays: true},
		"modified in a mirror":           {first: "--mirror", after: edit, second: "--mirror", stays: true},
		"the user's link replaces it":    {after: linkInCopy, stays: true},
		"a pipe replaces it in a mirror": {first: "--mirror", after: pipe, second: "--mirror", stays: true},
		"excluded":                       {second: "--exclude=gone", stays: true},
		"excluded from a mirror":         {first: "--mirror", second: "--mirror --exclude=gone", stays: true},
		"the source has no record":       {first: "--read-only", second: "--read-only", stays: true},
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
			clitest.TrackOnce(t, 0, append(strings.Fields(row.second), src, dst)...)
			_, err := os.Lstat(dst + "/d/sub/gone")
			check.Equal(t, "the copy stays", err == nil, row.stays)
			check.Equal(t, "the directory is private", hosttest.Mode(dst+"/d") == "drwx------", row.stays)
		})
	}
}

func remove(t *testing.T, paths ...string) {
	t.Helper()
	for _, path := range paths {
		check.NoError(t, os.Remove(path))
	}
}
