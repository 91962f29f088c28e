package bridge

import "syscall"

// limitUnacked makes the system end a connection after unackedTimeout without progress.
func limitUnacked(fd uintptr) {
	const option = 0x80 // TCP_RXT_CONNDROPTIME
	// Without the option, the uplink notices a dead link later.
	_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, option, int(unackedTimeout.Seconds()))
}
