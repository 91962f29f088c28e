package stream

import (
	"net"
	"syscall"
)

// unacknowledged returns how many written bytes the other host has not acknowledged, or 0 if the
// socket cannot report it. After a reset, the count stays as it was.
func unacknowledged(socket net.Conn) (n int) {
	if s, ok := socket.(interface{ Unconfirmed() int }); ok { // of a simulated network
		return s.Unconfirmed()
	}
	control(socket, func(fd uintptr) { n = kernelQueue(fd) })
	return n
}

// unconfirmed is like unacknowledged, but returns 0 once the kernel has stopped sending.
func unconfirmed(socket net.Conn) int {
	hasEnded := false
	if s, ok := socket.(interface{ HasFailed() bool }); ok { // of a simulated network
		hasEnded = s.HasFailed()
	}
	control(socket, func(fd uintptr) { hasEnded = !isConnected(fd) })
	if hasEnded {
		return 0
	}
	return unacknowledged(socket)
}

// hasInputEnded reports whether the other end's half-close has arrived, even if the data before it
// is unread. It returns false if the socket cannot report it.
func hasInputEnded(socket net.Conn) (hasEnded bool) {
	if s, ok := socket.(interface{ InputEnded() bool }); ok { // of a simulated network
		return s.InputEnded()
	}
	control(socket, func(fd uintptr) { hasEnded = hasReceivedFIN(fd) })
	return hasEnded
}

// control calls f with the descriptor of socket, if it has one and is open.
func control(socket net.Conn, f func(fd uintptr)) {
	if s, ok := socket.(syscall.Conn); ok {
		if raw, err := s.SyscallConn(); err == nil {
			_ = raw.Control(f) // fails if it is closed
		}
	}
}
