//go:build unix

package actor

import (
	"os/exec"
	"syscall"
)

// ownProcessGroup gives the process a group of its own, so that Ctrl-C on the terminal only reaches us, and we
// stop it gracefully.
func ownProcessGroup(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

// Suspend freezes the process until Wake, like a sleeping laptop.
func (p *Process) Suspend() error { return p.cmd.Process.Signal(syscall.SIGSTOP) }

// Wake resumes a suspended process.
func (p *Process) Wake() error { return p.cmd.Process.Signal(syscall.SIGCONT) }
