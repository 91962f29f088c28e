package hosttest

import (
	_ "embed"
	"os"
	"os/exec"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

//go:embed decomposing_disk.py
var decomposingDisk string

// MountDecomposingDisk creates the directory dir, and mounts an empty disk there until the test ends. Like HFS+, the
// disk accepts a name in any Unicode normalization form, and lists it decomposed. The test is skipped
// without root, FUSE and python3-fusepy.
func MountDecomposingDisk(t *testing.T, dir string) {
	t.Helper()
	const python = "/usr/bin/python3" // Only the system's own has the system's packages.
	if os.Getuid() != 0 || unix.Access("/dev/fuse", unix.W_OK) != nil {
		t.Skip("a disk that normalizes names needs root and /dev/fuse")
	}
	if _, err := os.Stat("/usr/lib/python3/dist-packages/fusepy.py"); err != nil {
		t.Skip("a disk that normalizes names needs python3-fusepy")
	}
	check.NoError(t, os.MkdirAll(dir, 0o755))
	var output Buffer
	driver := exec.Command(python, "-B", "-X", "utf8", "-c", decomposingDisk, t.TempDir(), dir)
	driver.Stderr = &output
	check.NoError(t, driver.Start())
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		_ = driver.Wait() // It is killed, or its output explains the failure.
	}()
	t.Cleanup(func() {
		_ = unix.Unmount(dir, unix.MNT_DETACH) // The mount may have failed.
		_ = driver.Process.Kill()
		<-exited
	})
	check.Eventually(t, "the disk is mounted", func() bool {
		select {
		case <-exited:
			t.Skipf("cannot mount a FUSE file system: %s", &output)
		default:
		}
		var disk unix.Statfs_t
		return unix.Statfs(dir, &disk) == nil && disk.Type == unix.FUSE_SUPER_MAGIC
	})
}
