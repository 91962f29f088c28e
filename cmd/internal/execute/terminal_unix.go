//go:build unix

package execute

import (
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

// detached is true if zyre was started by nohup, or in the background of a script. It must be read
// before main installs handlers for these signals.
var detached = signal.Ignored(syscall.SIGHUP) || signal.Ignored(syscall.SIGINT)

// terminalGroup returns zyre's process group if that is a job of a terminal, and otherwise zero. A
// command in this group can read the terminal and receives Ctrl-C and Ctrl-Z, as under flock(1).
func terminalGroup() int {
	_, hasTerminal := lifecycle.ForegroundGroup()
	if !hasTerminal || detached || len(listProcesses()) == 0 {
		return 0
	}
	own, _ := unix.Getpgid(0) // It cannot fail for this process.
	return own
}
