package filestore

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

const stranger = 4711

// giveAway makes a file belong to another user.
func giveAway(t *testing.T, path string) {
	if err := os.Chown(path, stranger, stranger); err != nil {
		t.Skip("cannot change the owner of a file:", err)
	}
}

func accessAt(path string) disk.Access { return disk.AccessOf(check.Must(os.Lstat(path))) }

func TestAFileThatAppearsAfterTheGuardPassesOnNothing(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "plan")
	s := open(t, scanOnceConfig(dir))
	guarded := fileguard.Terms{Guard: func(filemq.SHA256, bool) error {
		hosttest.WriteFile(t, path, "another user's")
		_ = os.Chown(path, stranger, stranger) // without root, only the mode is tested
		return os.Chmod(path, 0o666)
	}}
	want := announced("plan", []byte("private"))
	p := check.Must(s.Create(t.Context(), want))
	check.Must(p.WriteAt([]byte("private"), 0))
	_, err := p.(Partial).CommitWith(t.Context(), want, guarded)
	check.Equal(t, "the commit fails", errors.Is(err, filemq.ErrChanged), true)
	data, _ := partNames("plan")
	kept := accessAt(filepath.Join(dir, partDirName, data))
	check.Equal(t, "the mode of the partial file", kept.Mode, ownerFileBits)
	check.Equal(t, "the owner of the partial file", kept.User, os.Geteuid())
}

func TestAnUpdateInAStickyDirectoryGoesToNoOtherUser(t *testing.T) {
	withUmask(t, 0o022)
	for mode, want := range map[fs.FileMode]int{0o777: stranger, 0o777 | fs.ModeSticky: os.Geteuid()} {
		dir := t.TempDir()
		path := filepath.Join(dir, "image")
		hosttest.Chmod(t, dir, mode)
		hosttest.WriteFile(t, path, "old")
		hosttest.Chmod(t, path, 0o666)
		giveAway(t, path)
		check.NoError(t, deliver(t, open(t, scanOnceConfig(dir)), "image", []byte("new")))
		check.Equal(t, "the owner in a directory with "+mode.String(), accessAt(path).User, want)
		check.Equal(t, "anyone can write, with "+mode.String(), accessAt(path).Mode&0o002 != 0, want == stranger)
	}
}

func TestACopyAvoidsTheDirectoryOfAnotherUser(t *testing.T) {
	dir := t.TempDir()
	hosttest.Mkdir(t, filepath.Join(dir, "disk"), 0o777)
	hosttest.Chmod(t, filepath.Join(dir, "disk"), 0o777|fs.ModeSticky)
	hosttest.WriteFile(t, filepath.Join(dir, "disk", ownDir, "not empty"), "")
	giveAway(t, filepath.Join(dir, "disk", ownDir))
	file, err := open(t, scanOnceConfig(dir)).createCopy("disk/file", 0, "key"+copySuffix)
	if err == nil {
		t.Error("the copy was created where another user can replace it:", file.Close())
	}
}
