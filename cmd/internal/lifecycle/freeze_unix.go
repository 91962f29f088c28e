//go:build unix

package lifecycle

import "syscall"

// Freeze suspends the process: its connections stay open, but nothing is read from them.
func (c *Child) Freeze() error { return c.cmd.Process.Signal(syscall.SIGSTOP) }
