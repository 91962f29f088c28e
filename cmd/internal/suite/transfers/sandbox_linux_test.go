//go:build long

package transfers

import (
	"path/filepath"
	"runtime"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// trapRecentSyscalls makes the system calls of Linux 5.6 and later raise SIGSYS, as Android does with those
// that it does not list. The test must run in a child.
func trapRecentSyscalls(t *testing.T) {
	rules := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the call
		{Code: unix.BPF_JMP | unix.BPF_JGE | unix.BPF_K, K: unix.SYS_OPENAT2, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_TRAP},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(rules)), Filter: &rules[0]}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	check.NoError(t, unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
	_, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		t.Skip("no seccomp:", errno)
	}
}

func TestFilesAreCopiedUnderASystemCallFilter(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	src, want := clitest.PrivateTree(t)
	port, inbox, mirror := clitest.Port(t), t.TempDir(), t.TempDir()
	hosttest.Chmod(t, mirror, 0o777)
	trapRecentSyscalls(t)
	clitest.Start(t, nil, append(clitest.OnLoopback(port, "receive", inbox, "--name", "phone", "--preserve"), "--", "true")...)
	clitest.Start(t, nil, "track", src, mirror, "--read-only")
	clitest.Start(t, nil, clitest.OnLoopback(port, "publish", src, "--expect", "phone", "--stay")...).Want("CONFIRMED phone")
	hosttest.WantModes(t, inbox, want)
	hosttest.AwaitMode(t, filepath.Join(mirror, "keys", "large"), "-rw-------")
	hosttest.WantModes(t, mirror, map[string]string{".": "drwxr-x---", "keys": "drwx------"})
}
