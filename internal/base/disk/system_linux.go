package disk

import (
	"io/fs"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// HasSyscallFilter reports whether a seccomp filter may restrict this process. Such a process must avoid
// recent system calls, and cannot try them first: the filter of Android, for example, kills the caller.
func HasSyscallFilter() bool {
	mode, err := unix.PrctlRetInt(unix.PR_GET_SECCOMP, 0, 0, 0, 0)
	return mode != 0 && err != unix.EINVAL // a kernel without seccomp returns EINVAL
}

// ChmodIn is like root.Chmod, but avoids the system call fchmodat2 if there is a filter. name must not be
// a symbolic link.
func ChmodIn(root *os.Root, name string, mode fs.FileMode) error {
	if !HasSyscallFilter() {
		return root.Chmod(name, mode)
	}
	file, err := root.OpenFile(name, unix.O_PATH, 0) // needs no permission on the file itself
	if err != nil {
		return err
	}
	defer file.Close() // it can be neither read nor written
	return os.Chmod("/proc/self/fd/"+strconv.Itoa(int(file.Fd())), mode)
}

// IsInMemory reports whether a directory is known to be on a file system that a reboot erases.
func IsInMemory(dir string) bool {
	var st unix.Statfs_t
	if unix.Statfs(dir, &st) != nil {
		return false
	}
	kind := uint32(st.Type) // signed on some CPUs
	return kind == unix.TMPFS_MAGIC || kind == unix.RAMFS_MAGIC
}

// KeepsChangeTime reports whether a file is on a file system that is known to set its change time for every edit.
// tmpfs misses writes through a memory mapping, and Samba reports the modification time instead.
func KeepsChangeTime(file *os.File) bool {
	var st unix.Statfs_t
	if unix.Fstatfs(int(file.Fd()), &st) != nil {
		return false
	}
	switch uint32(st.Type) {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC:
		return true
	}
	return false
}

// Preallocate allocates disk space for the first bytes of a file, without writing to it or changing its size.
// Truncating the file frees that space. It returns false only if the disk has no room, and does nothing
// on file systems without that feature.
func Preallocate(file *os.File, bytes int64) bool {
	for {
		if err := unix.Fallocate(int(file.Fd()), unix.FALLOC_FL_KEEP_SIZE, 0, bytes); err != unix.EINTR {
			return err != unix.ENOSPC && err != unix.EDQUOT
		}
	}
}

// createUnnamed creates a file in dir that has no name. Not every file system can do that.
func createUnnamed(dir string) (*os.File, error) {
	return os.OpenFile(dir, os.O_RDWR|unix.O_TMPFILE, 0o600)
}

// FlushData is like Flush, but skips metadata that is not needed to read the file, such as its times.
func FlushData(file *os.File) error {
	for {
		if err := unix.Fdatasync(int(file.Fd())); err != unix.EINTR {
			return unlessUnsupported(os.NewSyscallError("fdatasync", err))
		}
	}
}
