//go:build !portable

package stream

import "golang.org/x/sys/unix"

func kernelQueue(fd uintptr) (bytes int, ok bool) {
	n, err := unix.IoctlGetUint32(int(fd), unix.SIOCOUTQ)
	return int(n), err == nil
}

func isConnected(fd uintptr) bool {
	_, err := unix.Getpeername(int(fd))
	return err == nil
}

func hasReceivedFIN(fd uintptr) bool {
	fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLRDHUP}}
	_, err := unix.Poll(fds, 0)
	return err == nil && fds[0].Revents&(unix.POLLRDHUP|unix.POLLERR) == unix.POLLRDHUP
}
