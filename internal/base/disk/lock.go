package disk

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// lockPoll is the time between two attempts to take a lock.
const lockPoll = 10 * time.Millisecond

// ErrInUse means that another open file has the lock, in this process or in another one.
var ErrInUse = errors.New("another program is using it")

// A Locked is an open file that holds an exclusive lock, if its file system has locks.
type Locked struct{ *os.File }

// Close releases the lock and closes the file. After closing alone, a child process that is just being
// started would keep the lock until it executes its program. Close does nothing if l is nil.
func (l *Locked) Close() error {
	if l == nil {
		return nil
	}
	unlock(l.File)
	return l.File.Close()
}

// OpenLocked is like [OpenFile], and locks the file. The error matches ErrInUse if it is already locked. The
// lock does not restrict reading or writing.
func OpenLocked(dir Dir, name string, flag int, perm fs.FileMode) (*Locked, error) {
	return openLocked(dir, name, flag, perm, isInUse)
}

// OpenLockFile is like OpenLocked for a file that is only a lock, and must not be written. It creates the
// file if necessary, and adds flag to its own flags. On Windows, the two functions do not exclude each other.
func OpenLockFile(dir Dir, name string, flag int) (*Locked, error) {
	return openLocked(dir, name, os.O_RDWR|os.O_CREATE|flag, 0o600, isLockFileInUse)
}

func openLocked(dir Dir, name string, flag int, perm fs.FileMode, isInUse func(*os.File) bool) (*Locked, error) {
	file, err := OpenFile(dir, name, flag, perm)
	if err != nil {
		return nil, err
	}
	if isInUse(file) {
		return nil, errors.Join(fmt.Errorf("%s: %w", filepath.Join(dir.Name(), name), ErrInUse), file.Close())
	}
	return &Locked{file}, nil
}

// LockBeside locks the file path.lock, which it creates if necessary, so that the file at path can
// be replaced.
func LockBeside(path string) (*Locked, error) {
	lock, err := OpenLockFile(OS, path+".lock", 0)
	if errors.Is(err, ErrInUse) {
		return nil, fmt.Errorf("%s: %w", path, ErrInUse)
	}
	return lock, err
}

// AwaitLock is like LockBeside, but waits for the lock. If ctx ends first, the error matches both ErrInUse
// and ctx.Err().
func AwaitLock(ctx context.Context, path string) (*Locked, error) {
	for {
		lock, err := LockBeside(path)
		if !errors.Is(err, ErrInUse) {
			return lock, err
		}
		if ended := clock.Sleep(ctx, lockPoll); ended != nil {
			return nil, errtext.New(err.Error(), err, ended)
		}
	}
}

// IsLocked reports whether a program holds the lock of LockBeside.
func IsLocked(path string) bool {
	lock, err := LockBeside(path)
	_ = lock.Close() // it may be nil, and was not written
	return errors.Is(err, ErrInUse)
}
