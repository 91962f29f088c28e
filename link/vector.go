//go:build (linux || darwin) && !portable

package link

import "golang.org/x/sys/unix"

// canVector reports whether one call can read into several buffers, and write from them.
const canVector = true

func readvNow(fd uintptr, v [][]byte) (int, error) {
	for {
		n, err := unix.Readv(int(fd), v)
		if err != unix.EINTR {
			return max(n, 0), err
		}
	}
}

func writevNow(fd uintptr, v [][]byte) (int, error) {
	for {
		n, err := unix.Writev(int(fd), v)
		if err != unix.EINTR {
			return max(n, 0), err
		}
	}
}
