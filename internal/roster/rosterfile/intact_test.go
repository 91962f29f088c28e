package rosterfile

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestSaveLeavesARosterOfANewerFormat(t *testing.T) {
	d := Dir(t.TempDir())
	check.NoError(t, d.Init("ann"))
	r := check.Must(d.Load())
	const newer = "zyre-roster 2\n"
	hosttest.WriteFile(t, d.path(formats.Roster), newer)
	if err := d.Save(r); !errors.Is(err, disk.ErrNewer) || strings.Contains(err.Error(), repairAdvice) {
		t.Errorf("Save returns %v", err)
	}
	check.Equal(t, "content", string(check.Must(os.ReadFile(d.path(formats.Roster)))), newer)
}

func TestSaveKeepsACopyOfADamagedRosterUntilLeave(t *testing.T) {
	d := initialized(t)
	r := check.Must(d.Load())
	for _, damaged := range []string{"first", "second", "third"} {
		hosttest.WriteFile(t, d.path(formats.Roster), damaged)
		check.NoError(t, d.Save(r))
	}
	check.Equal(t, "first copy", string(check.Must(os.ReadFile(d.path("roster.damaged")))), "first")
	check.Equal(t, "latest copy", string(check.Must(os.ReadFile(d.path("roster.damaged-latest")))), "third")
	check.NoError(t, d.Leave())
	check.Equal(t, "the directory remains", disk.Exists(string(d)), false)
}

func TestADanglingLinkIsNeitherMissingNorDamaged(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("symbolic links need a privilege")
	}
	for _, file := range []string{"", formats.Roster, formats.RosterOwner, formats.RosterSecret} {
		d := Dir(filepath.Join(t.TempDir(), "roster"))
		check.NoError(t, d.Init("ann"))
		check.NoError(t, errors.Join(os.RemoveAll(d.path(file)), os.Symlink("unmounted", d.path(file))))
		if _, _, err := d.Open(); !errors.Is(err, disk.ErrDanglingLink) || strings.Contains(err.Error(), ";") {
			t.Errorf("%q: Open returns %v", file, err)
		}
		check.Equal(t, file+": is a member", d.IsMember(), true)
	}
}
