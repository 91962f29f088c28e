package disk_test

import (
	"path/filepath"
	"runtime"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestRealPathResolvesTheLinksOfTheWorkingDirectory(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("creating links needs a privilege")
	}
	top := check.Must(filepath.EvalSymlinks(t.TempDir()))
	hosttest.WriteFile(t, filepath.Join(top, "disk/papers/notes"), "")
	hosttest.Symlink(t, "disk/papers", filepath.Join(top, "papers"))
	t.Chdir(filepath.Join(top, "papers")) // Like a shell, this puts the link into PWD.
	for path, want := range map[string]string{".": "disk/papers", "notes": "disk/papers/notes", "..": "disk", "../papers": "disk/papers"} {
		check.Equal(t, path, check.Must(disk.RealPath(path)), filepath.Join(top, want))
	}
	check.Equal(t, "a missing file", disk.ResolveExisting("new/file"), filepath.Join(top, "disk/papers/new/file"))
}
