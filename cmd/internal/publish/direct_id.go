package publish

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/zyre"
)

// claimID returns the first node ID in the user's configuration directory that no other command is using, and
// its lock. A restarted command gets the same ID again. The receiver then drops the old session immediately, which
// after a power cut would otherwise hold the partial file until it times out.
func claimID() (zyre.ID, *disk.Locked, error) {
	dir, err := os.UserConfigDir()
	if err != nil {
		return zyre.ID{}, nil, err
	}
	dir = filepath.Join(dir, "zyre")
	if err := disk.MkdirAll(dir, 0o700); err != nil {
		return zyre.ID{}, nil, err
	}
	for n := 1; ; n++ {
		path := filepath.Join(dir, fmt.Sprintf("publish-%d.id", n))
		lock, err := disk.LockBeside(path)
		if errors.Is(err, disk.ErrInUse) {
			continue
		}
		if err != nil {
			return zyre.ID{}, nil, err
		}
		id, err := zyre.LoadID(path)
		if err != nil {
			return zyre.ID{}, nil, errors.Join(err, lock.Close())
		}
		return id, lock, nil
	}
}
