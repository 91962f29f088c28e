//go:build long

package track

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestTrackRemovesOnlyWhatItHasCopied(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	long := strings.Repeat("é", 127)
	for _, name := range []string{"copied", "identical", "different", long} {
		hosttest.WriteFile(t, filepath.Join(src, name), "source")
	}
	hosttest.WriteFile(t, filepath.Join(dst, "identical"), "source")
	hosttest.WriteFile(t, filepath.Join(dst, "different"), "mine")
	hosttest.WriteFile(t, filepath.Join(dst, long), "mine")
	clitest.TrackOnce(t, cli.ExitOK, src, dst)
	check.NoError(t, os.Remove(filepath.Join(src, "copied")))
	check.NoError(t, os.Remove(filepath.Join(src, "identical")))
	clitest.TrackOnce(t, cli.ExitOK, src, dst)
	check.Equal(t, "the deleted copy", hosttest.Mode(filepath.Join(dst, "copied")), hosttest.Gone)
	hosttest.WriteFile(t, filepath.Join(dst, "copied"), "mine")
	clitest.TrackOnce(t, cli.ExitOK, src, dst)
	for name, want := range map[string]string{
		"copied": "mine", "identical": "source", "different": "source", "different.changed-1": "mine", long[:244] + ".changed-1": "mine",
	} {
		clitest.WantFile(t, filepath.Join(dst, name), want)
	}
}

func TestTrackDeletesTheCopyOfADirectoryThatBecomesALink(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, "old", "file"), "x")
	hosttest.Mkdir(t, filepath.Join(src, "old", "empty"), 0o700)
	clitest.TrackOnce(t, cli.ExitOK, src, dst)
	check.NoError(t, os.Rename(filepath.Join(src, "old"), filepath.Join(src, "new")))
	if err := os.Symlink("new", filepath.Join(src, "old")); err != nil {
		t.Skip(err)
	}
	clitest.TrackOnce(t, cli.ExitOK, src, dst)
	clitest.WantFile(t, filepath.Join(dst, "new", "file"), "x")
	check.Equal(t, "the old copy", hosttest.Mode(filepath.Join(dst, "old")), hosttest.Gone)
}

// Without a journal, the source reports no deletions.
func TestTrackFollowsChangesOfKindWithoutAJournal(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	for _, name := range []string{"to empty", "to parent", "to file/sub/a"} {
		hosttest.WriteFile(t, filepath.Join(src, name), "old")
	}
	hosttest.ReplaceEntry(t, filepath.Join(src, "to file", "empty"), "/")
	clitest.TrackOnce(t, cli.ExitOK, "--read-only", src, dst)
	hosttest.ReplaceEntry(t, filepath.Join(src, "to empty"), "/")
	hosttest.ReplaceEntry(t, filepath.Join(src, "to parent"), "/")
	hosttest.ReplaceEntry(t, filepath.Join(src, "to parent", "a"), "new")
	hosttest.ReplaceEntry(t, filepath.Join(src, "to file"), "new")
	clitest.TrackOnce(t, cli.ExitOK, "--read-only", src, dst)
	hosttest.WantDir(t, filepath.Join(dst, "to empty"))
	clitest.WantFile(t, filepath.Join(dst, "to parent", "a"), "new")
	clitest.WantFile(t, filepath.Join(dst, "to file"), "new")
}
