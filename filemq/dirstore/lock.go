package dirstore

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// lockFile keeps other stores, in this process or another, from opening the directory until
// the file is closed. The error matches filemq.ErrBusy if one has it open.
func lockFile(f directory) (*os.File, error) {
	file, err := f.root.OpenFile(filepath.FromSlash(lockName), os.O_RDWR|os.O_CREATE|nonblock, 0o600)
	if err != nil {
		return nil, err
	}
	if err := disk.Lock(file); err != nil {
		if errors.Is(err, disk.ErrInUse) {
			err = errInUse
		}
		return nil, errors.Join(err, file.Close())
	}
	disk.AllowReads(file) // A backup of the directory reads it.
	return file, nil
}
