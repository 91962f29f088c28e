//go:build unix

package disk

import (
	"errors"
	"io/fs"
	"syscall"
)

// IsFull reports whether err means that a disk is full, or that its user's quota is used up.
func IsFull(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

// ownerOf returns the owner and group of a file.
func ownerOf(info fs.FileInfo) (user, group int) {
	stat := info.Sys().(*syscall.Stat_t)
	return int(stat.Uid), int(stat.Gid)
}

func deviceOf(info fs.FileInfo) uint64 {
	return uint64(info.Sys().(*syscall.Stat_t).Dev) //nolint:unconvert // its type depends on the system
}

// HasHardLinks reports whether a file is known to have more than one name.
func HasHardLinks(info fs.FileInfo) bool {
	st, ok := info.Sys().(*syscall.Stat_t)
	return ok && st.Nlink > 1
}
