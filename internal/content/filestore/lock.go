package filestore

import (
	"errors"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// lockFile keeps other stores, in this process or another, from opening the directory until
// the file is closed. The error matches filemq.ErrBusy if one has it open.
func lockFile(f directory) (*disk.Locked, error) {
	lock, err := disk.OpenLockFile(f.root, filepath.FromSlash(lockName), nonblock)
	if errors.Is(err, disk.ErrInUse) {
		return nil, errInUse
	}
	return lock, err
}
