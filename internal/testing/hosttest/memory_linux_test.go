package hosttest

import (
	"testing"

	"golang.org/x/sys/unix"
)

func TestALargeFileSystemInRAMIsUsed(t *testing.T) {
	const dir = "/dev/shm"
	const plenty = 4 << 30 // well above the limit, because other tests write there concurrently
	var fs unix.Statfs_t
	if unix.Statfs(dir, &fs) != nil || unix.Access(dir, unix.W_OK) != nil || fs.Flags&unix.ST_NOEXEC != 0 {
		t.Skip("cannot write and run programs in " + dir)
	}
	free := fs.Bavail * uint64(fs.Bsize)
	if free < plenty {
		t.Skipf("%s has only %d bytes free", dir, free)
	}
	if got := memoryDir(); got != dir {
		t.Errorf("the directory is %q, want %s, which has %d bytes free", got, dir, free)
	}
}
