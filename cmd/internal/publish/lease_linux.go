package publish

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// hasWriter asks the kernel whether any process has a file open for writing, by taking a read lease and
// releasing it. Unlike /proc, this reveals the processes of other users and containers, and those that
// hide their descriptors, as sftp-server does. An error means that the result is unknown.
//
// A writer that opens the file during the lease waits until its release, and the kernel sends SIGIO to this
// process. The Go runtime discards that signal.
func hasWriter(path string) (bool, error) {
	file, err := os.OpenFile(path, os.O_RDONLY|unix.O_NONBLOCK, 0)
	if err != nil {
		// A file server such as Samba has a write lease. The store reports any other problem.
		return errors.Is(err, unix.EWOULDBLOCK), nil
	}
	defer file.Close() // opened read-only
	fd := file.Fd()
	if isRemote(int(fd)) {
		return false, errors.New("it is on a network or FUSE file system")
	}
	_, err = unix.FcntlInt(fd, unix.F_SETLEASE, unix.F_RDLCK)
	switch {
	case errors.Is(err, unix.EAGAIN):
		return true, nil
	case errors.Is(err, unix.EACCES):
		return false, errors.New("it belongs to another user")
	case err != nil:
		return false, os.NewSyscallError("F_SETLEASE", err)
	}
	_, _ = unix.FcntlInt(fd, unix.F_SETLEASE, unix.F_UNLCK) // Close would not, if a child has inherited the descriptor
	return false, nil
}

// isRemote reports whether a file may have writers that the kernel does not know. A lease then proves
// nothing, and neither does its refusal: NFS and SMB grant one only if their server has delegated the file.
func isRemote(fd int) bool {
	var disk unix.Statfs_t
	if unix.Fstatfs(fd, &disk) != nil {
		return false
	}
	switch uint32(disk.Type) {
	case unix.NFS_SUPER_MAGIC, unix.CIFS_SUPER_MAGIC, unix.SMB2_SUPER_MAGIC, unix.CEPH_SUPER_MAGIC,
		unix.AFS_FS_MAGIC, unix.V9FS_MAGIC, unix.FUSE_SUPER_MAGIC:
		return true
	}
	return false
}
