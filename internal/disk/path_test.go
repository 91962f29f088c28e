package disk_test

import (
	"path/filepath"
	"runtime"
	"testing"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestRealPathResolvesTheLinksOfTheWorkingDirectory(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("creating links needs a privilege")
	}
	top := check.Must(filepath.EvalSymlinks(t.TempDir()))
	hosttest.WriteFile(t, filepath.Join(top, "disk/work/notes"), "")
	hosttest.Symlink(t, "disk/work", filepath.Join(top, "work"))
	t.Chdir(filepath.Join(top, "work")) // Like a shell, this puts the link into PWD.
	for path, want := range map[string]string{".": "disk/work", "notes": "disk/work/notes", "..": "disk", "../work": "disk/work"} {
		check.Equal(t, path, check.Must(disk.RealPath(path)), filepath.Join(top, want))
	}
	check.Equal(t, "a missing file", disk.ResolveExisting("new/file"), filepath.Join(top, "disk/work/new/file"))
}
