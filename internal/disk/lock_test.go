package disk

import (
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
