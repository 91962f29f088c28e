package disk

import (
	"os"
	"syscall"
	"testing"
)

func openRoot(t *testing.T, dir string) *os.Root {
	t.Helper()
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() { root.Close() })
	return root
}

func TestBytesIsWhatAnUnprivilegedUserCanWrite(t *testing.T) {
	root := openRoot(t, t.TempDir())
	available := func() int64 {
		var st syscall.Statfs_t
		if err := syscall.Statfs(root.Name(), &st); err != nil {
			t.Fatal(err)
		}
		return int64(st.Bavail) * int64(st.Bsize)
	}
	// Other programs write to the same disk, so repeat until a sample is undisturbed.
	for range 1000 {
		if free, ok := FreeBytes(root); ok && free == available() {
			return
		}
	}
	free, ok := FreeBytes(root)
	t.Errorf("got %d, %v, want %d", free, ok, available())
}

func TestUnknownIsNotFull(t *testing.T) {
	closed := openRoot(t, t.TempDir())
	closed.Close()
	for _, root := range []*os.Root{closed, openRoot(t, "/proc")} { // procfs reports no blocks at all
		if free, ok := FreeBytes(root); ok {
			t.Errorf("%s has %d free bytes", root.Name(), free)
		}
	}
}
