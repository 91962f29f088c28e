package boxfile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// own opens a new box as its owner, and posts the letter "first".
func own(t *testing.T, path string) (stop func()) {
	lock := check.Must(disk.LockBeside(path))
	f := check.Must(OpenWhole(t.Context(), path, nil))
	stop = sync.OnceFunc(func() {
		if err := errors.Join(f.Close(), lock.Close()); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	check.Must(f, f.Commit(t.Context(), func(tx *Tx) error { return tx.Insert(&Letter{Key: "first"}) }))
	return stop
}

func move(t *testing.T, from, to string) {
	if err := os.Rename(from, to); err != nil {
		t.Skip("this system moves no open file: ", err)
	}
}

func findFirst(t *testing.T, path string) error {
	return Use(t.Context(), path, func(f *File) error {
		_, err := f.Status("first")
		return err
	})
}

func TestPathOfAMovedBoxCannotBeOpened(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "box.db")
	stop := own(t, path)
	move(t, path, path+".away")
	for _, state := range []string{"missing", "replaced"} {
		if err := findFirst(t, path); err == nil || !strings.Contains(err.Error(), "stop that program") {
			t.Errorf("the file is %s: %v", state, err)
		}
		if state == "missing" {
			check.Must(os.OpenFile(path, os.O_CREATE|os.O_EXCL, 0o600)).Close()
		}
	}
	move(t, path+".away", path)
	stop()
	if err := findFirst(t, path); err != nil {
		t.Error(err)
	}
}

func TestABoxThatClosesWithoutItsFileLeavesACopy(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "box.db")
	stop := own(t, path)
	move(t, path, path+".away")
	os.Remove(path + ".away")
	stop()
	copies, _ := filepath.Glob(path + ".saved-*")
	if len(copies) != 1 {
		t.Fatalf("the copies are %q", copies)
	}
	if err := findFirst(t, copies[0]); err != nil {
		t.Errorf("in the copy: %v", err)
	}
	if err := findFirst(t, path); !errors.Is(err, ErrUnknown) {
		t.Errorf("in a new box: %v", err)
	}
}

func TestALogWithoutItsFileIsKept(t *testing.T) {
	path := filepath.Join(t.TempDir(), "box.db")
	os.WriteFile(path+"-wal", []byte("commits"), 0o600)
	if err := findFirst(t, path); err == nil || !strings.Contains(err.Error(), "move the file back") {
		t.Error(err)
	}
}

func TestABoxOpensWhileItsOwnerStarts(t *testing.T) {
	path := filepath.Join(t.TempDir(), "box.db")
	lock := check.Must(disk.LockBeside(path))
	defer lock.Close()
	if err := findFirst(t, path); !errors.Is(err, ErrUnknown) {
		t.Error(err)
	}
}

func TestCopyIsRemovedWhenTheFileIsMovedBack(t *testing.T) {
	path := filepath.Join(t.TempDir(), "box.db")
	f := check.Must(OpenWhole(t.Context(), path, nil))
	defer f.Close()
	wantCopies := func(want int) {
		t.Helper()
		err := f.CheckPath()
		if copies, _ := filepath.Glob(path + ".saved-*"); len(copies) != want {
			t.Errorf("the copies are %q, want %d: %v", copies, want, err)
		}
	}
	move(t, path, path+".away")
	wantCopies(1)
	wantCopies(1)
	move(t, path+".away", path)
	wantCopies(0)
}
