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
