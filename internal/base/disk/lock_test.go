package disk

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestIsLockedLeavesTheLockAsItWas(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state")
	check.Equal(t, "before locking", IsLocked(path), false)
	lock, err := LockBeside(path)
	check.NoError(t, err)
	check.Equal(t, "while locked", IsLocked(path), true)
	check.Equal(t, "after asking once", IsLocked(path), true)
	check.NoError(t, lock.Close())
	check.Equal(t, "after unlocking", IsLocked(path), false)
}

func TestALockedFileCanBeRewrittenAndCopied(t *testing.T) {
	path := filepath.Join(t.TempDir(), "spool")
	file, err := OpenLocked(OS, path, os.O_RDWR|os.O_CREATE, 0o600)
	check.NoError(t, err)
	defer file.Close()
	for _, want := range []string{"first", "second"} {
		check.NoError(t, file.Truncate(0))
		_, err = file.WriteAt([]byte(want), 0)
		check.NoError(t, err)
		got, err := os.ReadFile(path)
		check.NoError(t, err)
		check.Equal(t, "content", string(got), want)
	}
	_, err = OpenLocked(OS, path, os.O_RDWR, 0)
	check.Equal(t, "is in use", errors.Is(err, ErrInUse), true)
}
