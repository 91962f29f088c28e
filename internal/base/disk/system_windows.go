package disk

import (
	"errors"
	"io/fs"

	"golang.org/x/sys/windows"
)

// IsFull reports whether err means that a disk is full.
func IsFull(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err, windows.ERROR_HANDLE_DISK_FULL)
}

// ownerOf returns the same IDs for all files, so that none is ever given away.
func ownerOf(fs.FileInfo) (user, group int) { return 0, 0 }

func deviceOf(fs.FileInfo) uint64 { return 0 }

// HasHardLinks reports whether a file is known to have more than one name.
func HasHardLinks(fs.FileInfo) bool { return false }
