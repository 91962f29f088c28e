package disk

import "golang.org/x/sys/unix"

// IsInMemory reports whether a directory is known to be on a file system that a reboot erases.
func IsInMemory(dir string) bool {
	var st unix.Statfs_t
	if unix.Statfs(dir, &st) != nil {
		return false
	}
	kind := uint32(st.Type) // signed on some CPUs
	return kind == unix.TMPFS_MAGIC || kind == unix.RAMFS_MAGIC
}
