//go:build unix

package chat

import (
	"os/exec"
	"syscall"
)

// detach keeps the signals of the chat's terminal, such as Ctrl-C, from reaching the browser.
func detach(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} }
