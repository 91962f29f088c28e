package disk

import (
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// TrackMappings makes later writes through existing memory mappings change the times of a file. Call
// it before computing a digest that is to be trusted while those times stay the same.
//
// It writes dirty pages back, which write-protects them. That is slow for new data, so a file that isRecent is
// written back only if it is known to be open for writing, even by the caller.
func TrackMappings(file *os.File, isRecent bool) Tracking {
	result := Postponed
	if raw, err := file.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { result = trackMappings(int(fd), isRecent) }) // It fails only for a closed file.
	}
	return result
}

func trackMappings(fd int, isRecent bool) Tracking {
	var disk unix.Statfs_t
	_ = unix.Fstatfs(fd, &disk) // An unknown file system is treated like most others.
	kind := uint32(disk.Type)   // signed on some CPUs
	if kind == unix.TMPFS_MAGIC || kind == unix.RAMFS_MAGIC || kind == unix.HUGETLBFS_MAGIC {
		return Untrackable
	}
	// An overlay has no pages of its own, and does not know of a mapping whose descriptor was closed.
	isOverlay := kind == unix.OVERLAYFS_SUPER_MAGIC
	if isRecent {
		switch err := tryReadLease(fd); {
		case err == nil && !isOverlay:
			return Tracked // A new mapping begins with write-protected pages.
		case err != unix.EAGAIN:
			return Postponed
		}
	}
	if isOverlay {
		return writeBackLayer(fd)
	}
	// Unlike a flush, this does not wait for the disk, and costs nothing without dirty pages. An error concerns the writer.
	_ = unix.SyncFileRange(fd, 0, 0, unix.SYNC_FILE_RANGE_WAIT_BEFORE|unix.SYNC_FILE_RANGE_WRITE)
	return Tracked
}

// tryReadLease takes a read lease and releases it. It returns EAGAIN if any process has the file open or mapped for
// writing, and EACCES if the file belongs to another user.
func tryReadLease(fd int) error {
	// A writer that opens the file in between causes a signal. The default, SIGIO, would terminate a C program that hosts us.
	if _, err := unix.FcntlInt(uintptr(fd), unix.F_SETSIG, int(unix.SIGURG)); err != nil {
		return err
	}
	if _, err := unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_RDLCK); err != nil {
		return err
	}
	_, _ = unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_UNLCK) // It fails only if the lease has ended.
	return nil
}

// writeBackLayer writes back the file below an overlay by asking for its extents. The only alternative, a flush,
// is slow even for a clean file. A layer without extents may be a tmpfs.
func writeBackLayer(fd int) Tracking {
	const (
		fsIocFiemap    = 0xc020660b
		fiemapFlagSync = 1
	)
	request := struct { // struct fiemap, without room for extents
		start, length              uint64
		flags, mapped, count, zero uint32
	}{length: 1, flags: fiemapFlagSync}
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), fsIocFiemap, uintptr(unsafe.Pointer(&request))); errno != 0 {
		return Untrackable
	}
	return Tracked
}
