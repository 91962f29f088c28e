//go:build !portable

package link

import "golang.org/x/sys/unix"

// unackedBytes returns how many written bytes the peer's host has not acknowledged.
func unackedBytes(fd int) int {
	n, _ := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_NWRITE) // 0 after an error
	return n
}

// limitUnsent limits the bytes that the kernel has accepted and not sent.
func limitUnsent(fd, limit int) {
	_ = unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, limit) // the connection works without it
}
