package disk

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// windowsByte imitates the locks that one handle has on a byte.
type windowsByte struct {
	exclusive, shared bool
	refusesShared     bool
	wasFree           bool // another program could have locked it
}

func (b *windowsByte) lock(exclusive bool) error {
	if exclusive || b.refusesShared {
		return ErrInUse
	}
	b.shared = true
	return nil
}

func (b *windowsByte) unlock() error {
	b.shared = b.shared && b.exclusive
	b.exclusive = false
	b.wasFree = b.wasFree || !b.shared
	return nil
}

func TestADowngradeNeverUnlocksTheFile(t *testing.T) {
	for _, refused := range []bool{false, true} {
		b := &windowsByte{exclusive: true, refusesShared: refused}
		err := downgrade(b)
		if b.wasFree {
			t.Errorf("refused: %v: the file was unlocked", refused)
		}
		if b.exclusive != refused || (err != nil) != refused {
			t.Errorf("refused: %v: got %v, and an exclusive lock: %v", refused, err, b.exclusive)
		}
	}
}

func TestALockFileCanBeCopiedWhileItIsLocked(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state")
	lock, err := LockBeside(path)
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	if _, err := os.ReadFile(lock.Name()); err != nil {
		t.Errorf("reading the lock file: %v", err)
	}
	if _, err := LockBeside(path); !errors.Is(err, ErrInUse) {
		t.Errorf("locking it again: got %v, want ErrInUse", err)
	}
}
