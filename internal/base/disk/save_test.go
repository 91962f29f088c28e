package disk

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestWriteKeepsLinksAndModes(t *testing.T) {
	dir := t.TempDir()
	real := filepath.Join(dir, "real", "list")
	if err := os.Mkdir(filepath.Dir(real), 0o700); err != nil {
		t.Fatal(err)
	}
	put(t, real, "old", 0o640)
	link(t, filepath.Join("real", "list"), filepath.Join(dir, "one"))
	link(t, "one", filepath.Join(dir, "two"))
	if err := SaveBytes(filepath.Join(dir, "two"), 0o600, []byte("new")); err != nil {
		t.Fatal(err)
	}
	holds(t, real, "new")
	for _, name := range []string{"one", "two"} {
		if info, err := os.Lstat(filepath.Join(dir, name)); err != nil || info.Mode()&fs.ModeSymlink == 0 {
			t.Errorf("%s is no longer a link: %v, %v", name, info, err)
		}
	}
	hasMode(t, real, 0o640)
	alone(t, filepath.Dir(real))
}

func TestWriteCreatesTheTargetOfADanglingLink(t *testing.T) {
	dir := t.TempDir()
	link(t, "later", filepath.Join(dir, "link"))
	if err := SaveBytes(filepath.Join(dir, "link"), 0o600, []byte("new")); err != nil {
		t.Fatal(err)
	}
	holds(t, filepath.Join(dir, "later"), "new")
	hasMode(t, filepath.Join(dir, "later"), 0o600)
	link(t, "round", filepath.Join(dir, "round"))
	if err := SaveBytes(filepath.Join(dir, "round"), 0o600, nil); err == nil {
		t.Error("a link to itself was written")
	}
}

func TestWriteLeavesTheOldContentAfterAnError(t *testing.T) {
	path := filepath.Join(t.TempDir(), "list")
	full := errors.New("disk full")
	half := func(w io.Writer) error {
		_, err := io.WriteString(w, "half")
		return errors.Join(err, full)
	}
	if err := Save(path, 0o600, half); !errors.Is(err, full) {
		t.Errorf("new file: %v", err)
	}
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a part of the new file is left: %v", err)
	}
	put(t, path, "old", 0o600)
	if err := Save(path, 0o600, half); !errors.Is(err, full) {
		t.Errorf("old file: %v", err)
	}
	holds(t, path, "old")
	alone(t, filepath.Dir(path))
}

func TestCreateNeverReplacesAFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "new")
	link(t, "new", filepath.Join(dir, "link"))
	if err := Create(filepath.Join(dir, "link"), 0o600, []byte("first")); err != nil {
		t.Fatal(err)
	}
	hasMode(t, path, 0o600)
	for _, name := range []string{"new", "link"} {
		var failed *fs.PathError
		err := Create(filepath.Join(dir, name), 0o600, []byte("second"))
		if !errors.Is(err, fs.ErrExist) || !errors.As(err, &failed) || failed.Path != filepath.Join(dir, name) {
			t.Errorf("%s is there: %v", name, err)
		}
	}
	holds(t, path, "first")
	alone(t, dir)
	if err := Create(filepath.Join(dir, "none", "new"), 0o600, nil); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no folder: %v", err)
	}
}

func TestWriteNamesTheFileInErrors(t *testing.T) {
	path := filepath.Join(t.TempDir(), "none", "list")
	var failed *fs.PathError
	if err := SaveBytes(path, 0o600, nil); !errors.As(err, &failed) || failed.Path != path || !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no folder: %v", err)
	}
	if err := SaveBytes(t.TempDir(), 0o600, nil); err == nil {
		t.Error("a folder was written")
	}
}

// put creates a file with exactly this mode.
func put(t *testing.T, path, text string, mode fs.FileMode) {
	t.Helper()
	if err := errors.Join(os.WriteFile(path, []byte(text), mode), os.Chmod(path, mode)); err != nil {
		t.Fatal(err)
	}
}

func link(t *testing.T, to, path string) {
	t.Helper()
	if err := os.Symlink(to, path); err != nil {
		t.Skip("no symbolic links here: ", err)
	}
}

func holds(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s has %q, %v, want %q", path, got, err, want)
	}
}

// alone checks that no temporary file is left in a directory.
func alone(t *testing.T, dir string) {
	t.Helper()
	if left, err := filepath.Glob(filepath.Join(dir, tempPrefix+"*")); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

func TestStoreAndCheckFollowLinks(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "link")
	link(t, "file", path)
	for _, there := range []bool{false, true} {
		if there {
			put(t, filepath.Join(dir, "file"), "old", 0o600)
		}
		if real, err := PrepareStore(path); err != nil || filepath.Base(real) != "file" {
			t.Errorf("there %v: the store is %s, %v", there, real, err)
		}
		if err := CheckSavable(path); err != nil {
			t.Errorf("there %v: %v", there, err)
		}
		if _, err := os.Stat(filepath.Join(dir, "file")); (err == nil) != there {
			t.Errorf("Check has changed the file: %v", err)
		}
	}
	alone(t, dir)
	if _, err := PrepareStore(dir); err == nil {
		t.Error("a folder is a store")
	}
	for _, bad := range []string{dir, filepath.Join(dir, "none", "new")} {
		if err := CheckSavable(bad); err == nil {
			t.Errorf("%s can be written", bad)
		}
	}
}

func TestErrorsContainTheOriginalPath(t *testing.T) {
	path := filepath.Join(t.TempDir(), "list")
	err := Save(path, 0o600, func(w io.Writer) error {
		temp, err := filepath.Glob(filepath.Join(filepath.Dir(path), tempPrefix+"*"))
		if err != nil || len(temp) != 1 {
			t.Fatalf("%v, %v", temp, err)
		}
		return &fs.PathError{Op: "write", Path: temp[0], Err: errors.New("no space")}
	})
	if err == nil || err.Error() != "write "+path+": no space" {
		t.Error(err)
	}
}

func TestAFailedWriteIsReportedOnce(t *testing.T) {
	closed, err := os.Create(filepath.Join(t.TempDir(), "closed"))
	if err != nil {
		t.Fatal(err)
	}
	if err := closed.Close(); err != nil {
		t.Fatal(err)
	}
	err = fill(closed, func(w io.Writer) error {
		_, err := w.Write(make([]byte, 1<<20))
		return err
	})
	if !errors.Is(err, os.ErrClosed) || strings.Count(err.Error(), os.ErrClosed.Error()) != 1 {
		t.Errorf("the error is %q, want %q once", err, os.ErrClosed)
	}
}
