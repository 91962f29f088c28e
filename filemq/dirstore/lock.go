package dirstore

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// lockFile keeps other stores, in this process or another, from opening the directory until
// the file is closed. The error matches filemq.ErrBusy if one has it open.
func lockFile(f directory) (*disk.Locked, error) {
	lock, err := disk.OpenLocked(f.root, filepath.FromSlash(lockName), os.O_RDWR|os.O_CREATE|nonblock, 0o600)
	if errors.Is(err, disk.ErrInUse) {
		return nil, errInUse
	}
	if err == nil {
		disk.AllowReads(lock.File) // A backup of the directory reads it.
	}
	return lock, err
}
