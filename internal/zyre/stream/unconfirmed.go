package stream

import (
	"net"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// isBlind reports whether socket cannot report how many written bytes the other host has acknowledged.
func isBlind(socket net.Conn) bool {
	if _, ok := asSimulated(socket); ok {
		return false
	}
	hasCount := false
	control(socket, func(fd uintptr) { _, hasCount = kernelQueue(fd) })
	return !hasCount
}

// simulatedSocket has the abilities of a pipe or a simulated network that a real socket has only on Linux.
type simulatedSocket interface {
	Unconfirmed() int
	HasFailed() bool
	InputEnded() bool
}

func asSimulated(socket net.Conn) (simulatedSocket, bool) {
	s, ok := socket.(simulatedSocket)
	_, isPipe := socket.(interface{ isPipe() })
	return s, ok && (isPipe || !tunnel.IsPortable)
}

// unacknowledged returns how many written bytes the other host has not acknowledged, or 0 if the
// socket cannot report it. After a reset, the count stays as it was.
func unacknowledged(socket net.Conn) (n int) {
	if s, ok := asSimulated(socket); ok {
		return s.Unconfirmed()
	}
	control(socket, func(fd uintptr) { n, _ = kernelQueue(fd) })
	return n
}

// unconfirmed is like unacknowledged, but returns 0 once the kernel has stopped sending.
func unconfirmed(socket net.Conn) int {
	hasEnded := false
	if s, ok := asSimulated(socket); ok {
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
	if s, ok := asSimulated(socket); ok {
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
