package fileguard

import (
	"errors"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// openForLookups opens the directory of root, or returns nil if openat2 is unavailable, as it is before
// Linux 5.6, or if a sandbox might kill the program for calling it.
func openForLookups(root *os.Root) *os.File {
	if disk.HasSyscallFilter() {
		return nil
	}
	dir, err := root.Open(".")
	if err != nil {
		return nil
	}
	if info, _ := lstatBeneath(dir, "."); info == nil {
		_ = dir.Close() // opened read-only
		return nil
	}
	return dir
}

// lstatBeneath implements Finder.Direct.
func lstatBeneath(dir *os.File, name string) (info fs.FileInfo, ok bool) {
	file, err := openBeneath(dir, name, unix.O_PATH, name)
	if err != nil {
		return nil, errors.Is(err, unix.ENOENT)
	}
	defer file.Close() // it can be neither read nor written
	info, err = file.Stat()
	return info, err == nil
}

// openBeneath opens a name below dir without following any link. label becomes the Name of the file.
func openBeneath(dir *os.File, name string, flag int, label string) (*os.File, error) {
	raw, err := dir.SyscallConn()
	if err != nil {
		return nil, err
	}
	if flag&unix.O_PATH == 0 { // openat2 rejects the combination
		flag |= unix.O_LARGEFILE
	}
	how := unix.OpenHow{
		Flags:   uint64(flag | unix.O_NOFOLLOW | unix.O_CLOEXEC),
		Resolve: unix.RESOLVE_BENEATH | unix.RESOLVE_NO_SYMLINKS,
	}
	var fd int
	if err := raw.Control(func(at uintptr) { fd, err = unix.Openat2(int(at), name, &how) }); err != nil {
		return nil, err
	}
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), label), nil
}
