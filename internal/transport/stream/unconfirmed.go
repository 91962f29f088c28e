package stream

import (
	"net"
	"syscall"
)

// unconfirmed returns how many written bytes the other host has not acknowledged, or 0 if the
// socket cannot report it.
func unconfirmed(socket net.Conn) (n int) {
	switch s := socket.(type) {
	case interface{ Unconfirmed() int }: // of a simulated network
		return s.Unconfirmed()
	case syscall.Conn:
		if raw, err := s.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { n = kernelQueue(fd) }) // fails if it is closed
		}
	}
	return n
}
