//go:build unix

package disk

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestExplainNamesTheFileTheCauseAndTheRemedy(t *testing.T) {
	for errno, remedy := range map[syscall.Errno]string{
		syscall.EACCES: "owner", syscall.EROFS: "remount", syscall.EMFILE: "ulimit", syscall.ENOSPC: "free", syscall.EDQUOT: "free",
	} {
		for _, cause := range []error{errno, &fs.PathError{Op: "open", Path: "dir/state", Err: errno}} {
			err := Explain("dir/state", Explain("dir/state", cause))
			for _, part := range []string{"dir/state", errno.Error(), remedy + " "} {
				check.Equal(t, part+" in "+err.Error(), strings.Count(err.Error(), part), 1)
			}
			check.Equal(t, err.Error()+" matches its cause", errors.Is(err, errno), true)
		}
	}
	check.Equal(t, "no error", Explain("state", nil), nil)
	check.Equal[error](t, "another error", Explain("state", syscall.EIO), syscall.EIO)
}

func TestADanglingLinkIsNotAMissingFile(t *testing.T) {
	t.Chdir(t.TempDir())
	link(t, "unmounted/state", "file")
	link(t, "unmounted", "dir")
	for _, path := range []string{"file", "dir/state"} {
		_, readErr := ReadFile(path)
		_, prepareErr := PrepareStore(path)
		_, stampErr := ChangeStamp(path)
		for name, err := range map[string]error{
			"ReadFile": readErr, "PrepareStore": prepareErr, "ChangeStamp": stampErr, "MkdirAll": MkdirAll(path, 0o700),
			"Create": Create(path, 0o600, nil), "Save": SaveBytes(path, 0o600, nil),
		} {
			if !errors.Is(err, ErrDanglingLink) || errors.Is(err, fs.ErrNotExist) {
				t.Errorf("%s(%s) returns %v", name, path, err)
			}
		}
	}
	link(t, ".", "mounted")
	if _, err := ReadFile("mounted/state"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file below an intact link: %v", err)
	}
}

func TestALinkChoosesWhereAFileIsCreatedOnlyIfItsDirectoryExists(t *testing.T) {
	t.Chdir(t.TempDir())
	link(t, "disk/state", "file")
	_, readErr := ReadFile("file")
	_, err := PrepareDatabase("file")
	check.Equal(t, "PrepareDatabase reports the link", errors.Is(err, ErrDanglingLink), true)
	check.Equal(t, "MayCreate without the directory", MayCreate("file", readErr), false)

	check.NoError(t, os.Mkdir("disk", 0o700))
	check.Equal(t, "MayCreate with an empty directory", MayCreate("file", readErr), true)
	_, err = PrepareDatabase("file")
	check.NoError(t, err)
}

func TestWhatRootCreatesBelongsToTheOwnerOfTheDirectory(t *testing.T) {
	const user = 65534
	inBothDirs(t, func(t *testing.T, dir Dir) {
		check.NoError(t, os.WriteFile("existing", nil, 0o600))
		check.NoError(t, os.Mkdir("roots", 0o700))
		if os.Geteuid() != 0 || os.Chown(".", user, user) != nil {
			t.Skip("only root can give files away")
		}
		check.NoError(t, errors.Join(os.Mkdir("sticky", 0o700), os.Chown("sticky", user, user), os.Chmod("sticky", 0o777|os.ModeSticky)))
		link(t, "roots/target", "link")
		for _, name := range []string{"opened", "existing", "link", "sticky/file"} {
			check.NoError(t, check.Must(OpenFile(dir, name, os.O_RDWR|os.O_CREATE, 0o600)).Close())
		}
		check.NoError(t, errors.Join(
			Mkdir(dir, "made", 0o700), MkdirAll("a/b", 0o700), check.Must(LockBeside("state")).Close(),
			Create("created", 0o600, nil), CreateOwn("secret", 0o600, nil), SaveBytes("saved", 0o600, nil),
			Replace(dir, "replaced", 0o600, writing("", nil)), Replace(dir, "existing", 0o600, writing("", nil)),
		))
		check.Must(CopyAside(dir, "existing"))
		check.Must(CopyAside(dir, "opened"))
		for name, want := range map[string]uint32{
			"opened": user, "made": user, "a": user, "a/b": user, "state.lock": user, "created": user, "saved": user, "replaced": user,
			"existing": 0, "secret": 0, "roots/target": 0, "sticky/file": 0, "existing.damaged": 0, "opened.damaged": user,
		} {
			check.Equal(t, "owner of "+name, check.Must(os.Stat(name)).Sys().(*syscall.Stat_t).Uid, want)
		}
	})
}

func TestAnErrorNamesItsFileOnce(t *testing.T) {
	const path = "/inbox/.filemq/lock"
	for name, want := range map[string]string{
		path:           "openat /inbox/.filemq/lock: too many open files",
		".filemq/lock": "/inbox/.filemq/lock: too many open files",
		"other":        "/inbox/.filemq/lock: openat other: too many open files",
	} {
		err := InFile(path, &fs.PathError{Op: "openat", Path: name, Err: syscall.EMFILE})
		check.Equal(t, "the text for "+name, err.Error(), want)
		check.Equal(t, "whether it matches the cause", errors.Is(err, syscall.EMFILE), true)
	}
}
