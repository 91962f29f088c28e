package filestore

import "golang.org/x/sys/unix"

// BirthTime returns when an entry was created, in nanoseconds since 1970, or 0 if that is unknown. The inode
// alone does not identify it, because ext4 reuses the number of one that has just been deleted.
func BirthTime(path string) int64 {
	var st unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, unix.AT_SYMLINK_NOFOLLOW, unix.STATX_BTIME, &st)
	if err != nil || st.Mask&unix.STATX_BTIME == 0 {
		return 0
	}
	return st.Btime.Sec*1e9 + int64(st.Btime.Nsec)
}
