package beacon

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"testing"
	"unsafe"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"golang.org/x/sys/unix"
)

// TestWithoutNetlink sends and receives a beacon in a process that can't open AF_NETLINK
// sockets.
func TestWithoutNetlink(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0])
	cmd.Env = append(os.Environ(), fmt.Sprint(withoutNetlinkVariable, "=", freePort(t)))
	out, err := cmd.CombinedOutput()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == exitNoFilter {
		t.Skipf("this system lets no process restrict itself: %s", out)
	}
	if errors.Is(err, unix.ENOEXEC) {
		t.Skip("this test runs under an emulator, which starts no processes")
	}
	if err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

const (
	withoutNetlinkVariable = "BEACON_TEST_WITHOUT_NETLINK"
	exitNoFilter           = 3
)

// init runs the process of TestWithoutNetlink, which must start before TestMain.
func init() {
	port := os.Getenv(withoutNetlinkVariable)
	if port == "" {
		return
	}
	want, err := netif.List()
	if err == nil {
		err := forbidNetlink()
		if _, failed := net.Interfaces(); err != nil || failed == nil {
			fmt.Println("package net still lists the interfaces:", err)
			os.Exit(exitNoFilter)
		}
	}
	if err == nil {
		err = hearWithoutNetlink(port, want)
	}
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	os.Exit(0)
}

func hearWithoutNetlink(port string, want []netif.Interface) error {
	got, err := netif.List()
	if err != nil {
		return err
	}
	want = slices.DeleteFunc(slices.Clone(want), func(i netif.Interface) bool { return len(i.Addrs) == 0 })
	for _, list := range [][]netif.Interface{got, want} { // the order of families is the system's
		for i := range list {
			slices.SortFunc(list[i].Addrs, netip.Prefix.Compare)
		}
	}
	if !slices.EqualFunc(got, want, netif.Interface.Equal) {
		return fmt.Errorf("found %v, want %v", got, want)
	}
	var number int
	if _, err := fmt.Sscan(port, &number); err != nil {
		return err
	}
	e := newEar()
	b, err := Open(Config{Port: number, Interface: "lo"}, e)
	if err != nil {
		return err
	}
	defer b.Close()
	b.Send([]byte("hello"))
	if p := <-e.heard; string(p.Data) != "hello" {
		return fmt.Errorf("heard %q", p.Data)
	}
	return nil
}

// forbidNetlink keeps this process from opening AF_NETLINK sockets, like
// RestrictAddressFamilies= of systemd.
func forbidNetlink() error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return err
	}
	const number, firstArg = 0, 16 // offsets in struct seccomp_data, little endian
	load := uint16(unix.BPF_LD | unix.BPF_W | unix.BPF_ABS)
	equal := uint16(unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K)
	ret := uint16(unix.BPF_RET | unix.BPF_K)
	filter := []unix.SockFilter{
		{Code: load, K: number}, {Code: equal, Jf: 3, K: unix.SYS_SOCKET},
		{Code: load, K: firstArg}, {Code: equal, Jf: 1, K: unix.AF_NETLINK},
		{Code: ret, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EAFNOSUPPORT)},
		{Code: ret, K: unix.SECCOMP_RET_ALLOW},
	}
	prog := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC, uintptr(unsafe.Pointer(&prog)))
	if errno != 0 {
		return fmt.Errorf("seccomp: %w", errno)
	}
	return nil
}
