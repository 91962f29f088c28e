//go:build !portable

package link

import (
	"errors"
	"net"
	"os"
	"syscall"
	"time"
)

// listenConfig returns the options of a listening socket, with keep-alives. On Linux, accepted
// connections inherit them, which saves four system calls for each.
func listenConfig() net.ListenConfig {
	return net.ListenConfig{KeepAlive: -1, Control: func(_, _ string, raw syscall.RawConn) error {
		var failed error
		err := raw.Control(func(fd uintptr) { failed = watchAccepted(int(fd)) })
		return errors.Join(err, os.NewSyscallError("setsockopt", failed))
	}}
}

func watchAccepted(fd int) error {
	seconds := func(d time.Duration) int { return int(d / time.Second) }
	return errors.Join(
		syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_KEEPALIVE, 1),
		syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE, seconds(keepAliveIdle)),
		syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL, seconds(keepAliveInterval)),
		syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT, keepAliveCount),
	)
}

// dialedKeepAlive leaves the times to the system, because TCP_USER_TIMEOUT, which setRetransmit
// sets, decides instead when a connection has ended.
func dialedKeepAlive() net.KeepAliveConfig {
	return net.KeepAliveConfig{Enable: true, Idle: -1, Interval: -1, Count: -1}
}
