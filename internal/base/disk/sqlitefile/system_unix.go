//go:build unix

package sqlitefile

import (
	"errors"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// refusesMappings reports whether the file system of dir is known to lack writable shared mappings. It
// tests a new file, because closing a descriptor of a database would release SQLite's locks on it.
func refusesMappings(dir string) bool {
	probe, err := disk.NewScratch(dir, ".zyre-probe-")
	if err != nil {
		return false
	}
	defer probe.Close()
	page, err := syscall.Mmap(int(probe.Fd()), 0, 1, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err == nil {
		_ = syscall.Munmap(page) // cannot fail for a whole mapping
	}
	return err != nil && !errors.Is(err, syscall.ENOMEM)
}

// checkAccess returns an error unless this user may read and write a file.
func checkAccess(path string) error { return unix.Access(path, unix.R_OK|unix.W_OK) }
