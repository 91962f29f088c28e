package bridge

import "syscall"

// limitUnacked makes the system end a connection after unackedTimeout without progress.
func limitUnacked(fd uintptr) {
	const option = 5 // TCP_MAXRT
	// Without the option, the uplink notices a dead link later.
	_ = syscall.SetsockoptInt(syscall.Handle(fd), syscall.IPPROTO_TCP, option, int(unackedTimeout.Seconds()))
}
