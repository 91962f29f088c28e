//go:build long && unix

package stopping

import (
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// hasRoom reports whether a write to a pipe would make progress.
func hasRoom(w *os.File) bool {
	n, err := unix.Poll([]unix.PollFd{{Fd: int32(w.Fd()), Events: unix.POLLOUT}}, 0)
	return n > 0 || err == unix.EINTR
}

// withoutTerminal returns the attributes of a process that has no controlling terminal.
func withoutTerminal() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
