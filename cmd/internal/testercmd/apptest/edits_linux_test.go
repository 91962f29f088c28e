package apptest

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestCopiedEditsStayPrivateAndFollowNoLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"from/private/keys/key", "from/-link/deep/old", "to/file", "outside/deep/old"} {
		hosttest.WriteFile(t, name, "")
	}
	hosttest.WriteFile(t, "from/-link/new", "")
	check.NoError(t, os.Chmod("from/private", 0o700))
	check.NoError(t, os.Symlink("../outside", "to/-link"))

	check.NoError(t, copyPaths(t.Context(), "to", "from", []string{"-link/deep/old", "-link/new", "private/keys/key"}))
	info, err := os.Stat("to/private")
	check.NoError(t, err)
	if info.Mode().Perm() != 0o700 {
		t.Errorf("the copy of a private directory has the mode %v", info.Mode())
	}
	wantEntries(t, "to/private/keys", "key")
	wantEntries(t, "to/-link", "deep new")
	wantEntries(t, "outside", "deep")
	wantEntries(t, "outside/deep", "old")
}
