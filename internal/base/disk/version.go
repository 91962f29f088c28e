package disk

import (
	"io/fs"
	"time"
)

// A Version identifies the content of a file without reading it.
type Version struct {
	Size       int64
	ModTime    int64 // Unix time, in nanoseconds
	ChangeTime int64 // likewise; 0 if the system has none
	Inode      uint64
}

// VersionOf returns the version of a file.
func VersionOf(info fs.FileInfo) Version {
	v := Version{Size: info.Size(), ModTime: info.ModTime().UnixNano()}
	v.ChangeTime, v.Inode = changed(info)
	return v
}

// HasChangeTime reports whether even an edit that restores the size and the modification time changes v. FAT and
// exFAT store no change time. Their drivers report one of the other times, which are multiples of 10 ms.
func (v Version) HasChangeTime() bool { return v.ChangeTime%int64(10*time.Millisecond) != 0 }
