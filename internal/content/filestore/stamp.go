package filestore

import (
	"io/fs"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
)

// stamp detects changes to a file without reading it. A write changes mtime and ctime; cp -p and
// tar restore mtime, but not ctime; a rename over the file changes the inode. On systems without
// ctime or inodes, these fields are 0, and an edit that preserves size and mtime is not detected.
type stamp struct {
	size   int64
	mtime  int64 // see framing.FileTime
	ctime  int64 // Unix time, in nanoseconds; 0 if the system has none
	inode  uint64
	isLink bool // it is a symbolic link
}

func stampOf(info fs.FileInfo) stamp {
	v := disk.VersionOf(info)
	return stamp{size: v.Size, mtime: framing.FileTime(info.ModTime()), ctime: v.ChangeTime, inode: v.Inode, isLink: info.Mode().Type() == fs.ModeSymlink}
}

func (s stamp) hasChangeTime() bool { return disk.Version{ChangeTime: s.ctime}.HasChangeTime() }

func (s stamp) modTime() time.Time { return framing.ParseFileTime(s.mtime) }

// lastChange returns when the file last changed, by the clock of the file system. An mtime after 2262 is negative,
// and does not count.
func (s stamp) lastChange() time.Time { return time.Unix(0, max(s.mtime, s.ctime)) }

// sameContent reports whether a file that stayed open still has the same content. It
// ignores ctime, which also changes with the name.
func (s stamp) sameContent(t stamp) bool { return s.size == t.size && s.mtime == t.mtime }

// continues reports whether the file may have only been appended to since t.
func (s stamp) continues(t stamp) bool { return s.inode == t.inode && s.size >= t.size }

// Timestamp granularity: two writes within this time may produce the same timestamps.
const (
	fineGranularity   = 20 * time.Millisecond // a tick of the kernel is at most 10 ms
	coarseGranularity = 2 * time.Second       // on FAT
)

// isFinal reports whether a digest computed at now stays valid as long as the stamp is unchanged,
// because any later write would change the timestamps. A timestamp in whole seconds is assumed to
// come from a coarse clock.
func (s stamp) isFinal(now time.Time) bool { return !now.Before(s.finalAt()) }

// finalAt returns when a digest becomes final.
func (s stamp) finalAt() time.Time {
	grain := fineGranularity
	if last := s.lastChange(); last.Nanosecond() == 0 {
		grain = coarseGranularity
	}
	return s.lastChange().Add(grain)
}
