//go:build !portable

package bridge

import "syscall"

// limitUnacked makes the system end a connection after unackedTimeout without progress.
func limitUnacked(fd uintptr) {
	const option = 18 // TCP_USER_TIMEOUT
	// Without the option, the uplink notices a dead link later.
	_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, option, int(unackedTimeout.Milliseconds()))
}
