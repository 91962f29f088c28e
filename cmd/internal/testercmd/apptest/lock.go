package apptest

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// The sandbox of a killed tester keeps its lock until the programs have exited, so LockDir retries briefly.
const (
	lockAttempts      = 20
	lockRetryInterval = 50 * time.Millisecond
)

// LockDir keeps other testers out of an existing directory until the result is closed. It locks the
// directory itself, because a lock file would become one of the test's files.
func LockDir(path string) (*disk.Locked, error) {
	for range lockAttempts {
		if dir, err := disk.OpenLocked(disk.OS, path, os.O_RDONLY, 0); !errors.Is(err, disk.ErrInUse) {
			return dir, err
		}
		time.Sleep(lockRetryInterval)
	}
	return nil, fmt.Errorf("another tester is using %s: wait for it, or choose another directory", path)
}

// ClaimDir creates and locks Dir. A test with From leaves Dir unchanged, so PrepareDir locks its stand-in
// instead. ClaimDir must precede PrepareDir, and ReleaseDir must follow FinishDir.
func (c *Config) ClaimDir() (err error) {
	if c.Dir == "" {
		return nil
	}
	if err := disk.OS.MkdirAll(c.Dir, 0o777); err != nil {
		return err
	}
	if c.From == "" {
		c.lock, err = LockDir(c.Dir)
	}
	return err
}

// ReleaseDir lets other testers use the test's directory.
func (c *Config) ReleaseDir() {
	_ = c.lock.Close() // It may be nil, and was not written to.
}
