//go:build unix

package lifecycle

import (
	"os"

	"golang.org/x/sys/unix"
)

// ForegroundGroup returns the foreground process group of the controlling terminal, if there is one.
func ForegroundGroup() (group int, ok bool) {
	tty, err := os.Open("/dev/tty")
	if err != nil {
		return 0, false
	}
	defer tty.Close()
	group, err = unix.IoctlGetInt(int(tty.Fd()), unix.TIOCGPGRP)
	return group, err == nil
}

// isInForeground reports whether the process receives the Ctrl-C of a terminal.
func isInForeground() bool {
	group, hasTerminal := ForegroundGroup()
	own, _ := unix.Getpgid(0) // It cannot fail for this process.
	return hasTerminal && group == own
}
