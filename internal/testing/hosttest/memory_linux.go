package hosttest

import "golang.org/x/sys/unix"

// memoryDir returns a directory on a file system in RAM that is large enough for the tests, and from which
// they can run programs. It returns "" if there is none, as in most containers.
func memoryDir() string {
	const dir = "/dev/shm"
	const minFree = 2 << 30
	var fs unix.Statfs_t
	if unix.Statfs(dir, &fs) != nil || unix.Access(dir, unix.W_OK) != nil {
		return ""
	}
	if fs.Flags&unix.ST_NOEXEC != 0 || fs.Bavail*uint64(fs.Bsize) < minFree {
		return ""
	}
	return dir
}
