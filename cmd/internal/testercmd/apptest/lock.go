package apptest

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// The sandbox of a killed tester keeps its lock until the programs have exited, so LockDir retries briefly.
const (
	lockAttempts      = 20
	lockRetryInterval = 50 * time.Millisecond
)

// LockDir keeps other testers out of an existing directory until the result is closed. It locks the
// directory itself, because a lock file would become one of the test's files.
func LockDir(path string) (*os.File, error) {
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	for range lockAttempts {
		if !errors.Is(disk.Lock(dir), disk.ErrInUse) { // Some file systems cannot lock a directory.
			return dir, nil
		}
		time.Sleep(lockRetryInterval)
	}
	return nil, errors.Join(fmt.Errorf("another tester is using %s: wait for it, or choose another directory", path), dir.Close())
}

// ClaimDir creates and locks Dir. A test with From leaves Dir unchanged, so PrepareDir locks its stand-in
// instead. ClaimDir must precede PrepareDir, and ReleaseDir must follow FinishDir.
func (c *Config) ClaimDir() (err error) {
	if c.Dir == "" {
		return nil
	}
	if err := os.MkdirAll(c.Dir, 0o777); err != nil {
		return err
	}
	if c.From == "" {
		c.lock, err = LockDir(c.Dir)
	}
	return err
}

// ReleaseDir lets other testers use the test's directory.
func (c *Config) ReleaseDir() {
	if c.lock != nil {
		_ = c.lock.Close() // It was not written to.
	}
}
