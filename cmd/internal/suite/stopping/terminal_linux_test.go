//go:build long

package stopping

import (
	"syscall"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// inTerminal puts an instance in the foreground of a new terminal. Its streams stay redirected.
func inTerminal(c *cell, in *instance) {
	in.keyboard, in.terminal = clitest.OpenPTY(c.t)
	in.attributes = &syscall.SysProcAttr{Setsid: true, Setctty: true, Ctty: witnessFD + 1}
}
