//go:build linux && (amd64 || arm64)

package boxfile_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"unsafe"

	"modernc.org/libc"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

var useTmpfs = flag.Bool("tmpfs", false, "mount real small file systems; run the test under unshare -m")

const blockSize = 4096

// A smallDisk is a directory in which SQLite's writes fail with ENOSPC once its files have reached a
// total size. Unlike a mount, it needs no privileges.
type smallDisk struct {
	dir     string
	size    int64
	refused atomic.Int64 // counts the writes that have failed
}

// smallDisks maps directories to their smallDisk.
var smallDisks sync.Map

// beforeWrite is called before each write of SQLite, if it is set. Its test must not be parallel.
var beforeWrite atomic.Pointer[func()]

func newSmallDisk(t *testing.T, size int64) *smallDisk {
	dir, err := os.MkdirTemp("/dev/shm", "box") // Flushing takes no time there.
	if err != nil {
		dir = t.TempDir()
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	dir, err = filepath.EvalSymlinks(dir)
	check.NoError(t, err)
	d := &smallDisk{dir: dir, size: size}
	if *useTmpfs {
		check.NoError(t, syscall.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprint("size=", size)))
		t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
		return d
	}
	interceptWrites()
	smallDisks.Store(dir, d)
	t.Cleanup(func() { smallDisks.Delete(dir) })
	return d
}

func diskOf(path string) *smallDisk {
	found, _ := smallDisks.Load(filepath.Dir(path))
	d, _ := found.(*smallDisk)
	return d
}

func inBlocks(size int64) int64 { return (size + blockSize - 1) / blockSize * blockSize }

func (d *smallDisk) free() int64 {
	free := d.size
	entries, _ := os.ReadDir(d.dir)
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			free -= inBlocks(info.Size())
		}
	}
	return max(free, 0)
}

// pwrite replaces the system call for SQLite.
func pwrite(tls *libc.TLS, fd int32, data uintptr, size uint64, offset int64) int64 {
	var file syscall.Stat_t
	_ = syscall.Fstat(int(fd), &file) // Xpwrite reports a bad descriptor.
	if watch := beforeWrite.Load(); watch != nil {
		(*watch)()
	}
	if growth := inBlocks(offset+int64(size)) - inBlocks(file.Size); growth > 0 {
		path, _ := os.Readlink(fmt.Sprint("/proc/self/fd/", fd))
		if d := diskOf(path); d != nil && growth > d.free() {
			d.refused.Add(1)
			*as[*int32](libc.X__errno_location(tls)) = int32(syscall.ENOSPC)
			return -1
		}
	}
	return libc.Xpwrite(tls, fd, data, size, offset)
}

// as converts between the addresses that the translated C code uses, and pointers or functions.
func as[To, From any](v From) To { return *(*To)(unsafe.Pointer(&v)) }

// interceptWrites uses the hook that SQLite provides for testing system calls.
var interceptWrites = sync.OnceFunc(func() {
	tls := libc.NewTLS()
	defer tls.Close()
	vfs := sqlite3.Xsqlite3_vfs_find(tls, 0)
	set := as[func(tls *libc.TLS, vfs, name, call uintptr) int32](as[*sqlite3.Tsqlite3_vfs](vfs).FxSetSystemCall)
	for _, name := range []string{"pwrite\x00", "pwrite64\x00"} {
		set(tls, vfs, as[uintptr](unsafe.StringData(name)), as[uintptr](pwrite))
	}
	measure := *boxfile.FreeSpace
	*boxfile.FreeSpace = func(path string) int64 {
		if d := diskOf(path); d != nil {
			return d.free()
		}
		return measure(path)
	}
})
