package netlab

import (
	"errors"
	"os"
	"runtime"
	"sync"

	"golang.org/x/sys/unix"
)

// openTap makes a TAP device in a namespace. The device exists until the file is closed.
func openTap(ns, iface string) (*os.File, error) {
	request, err := unix.NewIfreq(iface)
	if err != nil {
		return nil, err
	}
	request.SetUint16(unix.IFF_TAP | unix.IFF_NO_PI)
	var fd int
	var opening sync.WaitGroup
	opening.Go(func() { fd, err = openTunIn(ns) })
	opening.Wait()
	if err != nil {
		return nil, err
	}
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		return nil, errors.Join(err, unix.Close(fd))
	}
	return os.NewFile(uintptr(fd), iface), nil
}

// openTunIn opens the driver from within a namespace, where it then makes its device. It
// needs a goroutine of its own: after an error, the thread stays locked and ends with it.
func openTunIn(ns string) (int, error) {
	runtime.LockOSThread()
	home, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return -1, err
	}
	defer home.Close()
	there, err := os.Open("/run/netns/" + ns)
	if err != nil {
		return -1, err
	}
	defer there.Close()
	if err := unix.Setns(int(there.Fd()), unix.CLONE_NEWNET); err != nil {
		return -1, err
	}
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err := unix.Setns(int(home.Fd()), unix.CLONE_NEWNET); err != nil {
		return -1, errors.Join(err, unix.Close(fd))
	}
	runtime.UnlockOSThread()
	return fd, os.NewSyscallError("open /dev/net/tun", err)
}
