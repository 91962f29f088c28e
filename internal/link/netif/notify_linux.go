//go:build !portable

package netif

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// Notify calls changed whenever an interface or one of its addresses may have changed, until
// stop returns. It returns an error on hosts that forbid AF_NETLINK.
func Notify(changed func()) (stop func(), err error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, unix.NETLINK_ROUTE)
	if err != nil {
		return nil, os.NewSyscallError("socket", err)
	}
	const groups = unix.RTMGRP_LINK | unix.RTMGRP_IPV4_IFADDR | unix.RTMGRP_IPV6_IFADDR
	if err := unix.Bind(fd, &unix.SockaddrNetlink{Family: unix.AF_NETLINK, Groups: groups}); err != nil {
		_ = unix.Close(fd) // it was never used
		return nil, os.NewSyscallError("bind", err)
	}
	socket := os.NewFile(uintptr(fd), "netlink")
	done := make(chan struct{})
	go func() {
		defer close(done)
		var start [unix.SizeofNlMsghdr]byte // the kernel drops the rest of a message
		for {
			// ENOBUFS means that messages were lost.
			if _, err := socket.Read(start[:]); err != nil && !errors.Is(err, unix.ENOBUFS) {
				return
			}
			changed()
		}
	}()
	return func() {
		_ = socket.Close() // nothing was written
		<-done
	}, nil
}
