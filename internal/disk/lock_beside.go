package disk

import (
	"errors"
	"fmt"
	"os"
)

// LockBeside locks the file path.lock, which it creates if necessary, so that the file at path can
// be replaced. Closing the result releases the lock.
func LockBeside(path string) (*os.File, error) {
	f, err := os.OpenFile(path+".lock", os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := Lock(f); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), f.Close())
	}
	AllowReads(f) // A backup of the directory reads it.
	return f, nil
}
