package stream

import "golang.org/x/sys/unix"

func kernelQueue(fd uintptr) int {
	if _, err := unix.Getpeername(int(fd)); err != nil {
		return 0 // after a reset, the count stays as it was
	}
	n, _ := unix.IoctlGetUint32(int(fd), unix.SIOCOUTQ) // 0 after an error
	return int(n)
}
