package filestore

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// ranInNamespace runs the test again in new user and mount namespaces, and returns false in that copy.
func ranInNamespace(t *testing.T) bool {
	const variable = "ZYRE_TEST_IN_NAMESPACE"
	if os.Getenv(variable) != "" {
		return false
	}
	var output bytes.Buffer
	child := exec.Command(check.Must(os.Executable()), "-test.v", "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"=1")
	child.Stdout, child.Stderr = &output, &output
	child.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}},
	}
	if err := child.Start(); err != nil {
		t.Skip("no user namespaces:", err)
	}
	if err := child.Wait(); err != nil {
		t.Errorf("%v:\n%s", err, &output)
	} else if bytes.Contains(output.Bytes(), []byte("--- SKIP")) {
		t.Skip(output.String())
	}
	return true
}

func mountAt(t *testing.T, dir, source, kind string, flags uintptr, options string) {
	hosttest.Mkdir(t, dir, 0o755)
	if err := syscall.Mount(source, dir, kind, flags, options); err != nil {
		t.Skip("cannot mount:", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
}

func TestFilesAreStoredBelowMountPoints(t *testing.T) {
	if ranInNamespace(t) {
		return
	}
	withUmask(t, 0o022)
	dir := t.TempDir()
	mountAt(t, filepath.Join(dir, "disk"), "none", "tmpfs", 0, "size=1m")
	mountAt(t, filepath.Join(dir, "bound"), t.TempDir(), "", syscall.MS_BIND, "") // has the device number of dir
	s := open(t, preserving(dir))
	store := func(name string, content []byte) error {
		want := announced(name, content)
		want.Modes = "750"
		want.ModTime = time.Unix(1e9, 0)
		p := check.Must(s.Create(t.Context(), want))
		check.Must(p.WriteAt(content, 0))
		_, err := p.Commit(t.Context(), want)
		return err
	}
	large := bytes.Repeat([]byte("new"), maxGroupedSize)
	for _, name := range []string{"disk/file", "disk/sub/file", "bound/file"} {
		path := filepath.Join(dir, name)
		check.NoError(t, store(name, []byte("old")))
		reader := check.Must(os.Open(path))
		check.NoError(t, store(name, large))
		check.Equal(t, "the size that a reader of the old "+name+" sees", check.Must(reader.Stat()).Size(), 3)
		check.NoError(t, reader.Close())
		hosttest.AwaitFile(t, path, string(large))
		check.Equal(t, "the time of "+name, check.Must(os.Stat(path)).ModTime().Unix(), 1e9)
		hosttest.WantModes(t, filepath.Dir(path), map[string]string{"file": "-rwxr-x---", ownDir: hosttest.Gone})
	}
	check.Equal(t, "the leftover parts", len(check.Must(os.ReadDir(filepath.Join(dir, partDirName)))), 0)

	if err := store("disk/file", make([]byte, 1<<20)); !errors.Is(err, filemq.ErrFull) {
		t.Errorf("a file that does not fit on the mounted disk: %v", err)
	}
	hosttest.AwaitFile(t, filepath.Join(dir, "disk", "file"), string(large))
}

// withFailingFlushes calls f on a thread of its own, on which fsync returns EIO.
func withFailingFlushes(t *testing.T, f func()) {
	rules := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the call
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_FSYNC, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EIO)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(rules)), Filter: &rules[0]}
	result := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so that the filter ends with this goroutine
		err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
		if _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(&program))); errno != 0 {
			err = errors.Join(err, errno)
		}
		if err == nil {
			f()
		}
		result <- err
	}()
	if err := <-result; err != nil {
		t.Skip("no seccomp:", err)
	}
}

func TestACopyThatCannotBeFlushedDoesNotReplaceTheFile(t *testing.T) {
	s := open(t, scanOnceConfig(t.TempDir()))
	check.NoError(t, deliver(t, s, "disk/file", []byte("old")))
	want := announced("disk/file", []byte("new"))
	p := check.Must(s.Create(t.Context(), want))
	defer p.Close()
	check.Must(p.WriteAt([]byte("new"), 0))
	c := &pendingCommit{ctx: t.Context(), part: p.(*partial), entry: &want, wasSeen: func(stamp) bool { return true }}
	withFailingFlushes(t, func() { s.commitCopy(c) })
	if !errors.Is(c.err, unix.EIO) {
		t.Errorf("got %v, want the error of the flush", c.err)
	}
	check.Equal(t, "the content", string(check.Must(os.ReadFile(s.pathOf("disk/file")))), "old")
}

func TestOpenRemovesTheCopyThatACrashHasLeft(t *testing.T) {
	dir := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(dir, "disk", "file"), "old")
	s := open(t, quick(dir))
	check.NoError(t, check.Must(s.createCopy("disk/file", 0, "key"+copySuffix)).Close())
	check.NoError(t, s.Close())
	open(t, quick(dir))
	if _, err := os.Lstat(filepath.Join(dir, "disk", ownDir)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the directory of the copy remains: %v", err)
	}
	hosttest.AwaitFile(t, filepath.Join(dir, "disk", "file"), "old")
}
