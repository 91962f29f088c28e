//go:build unix

package process

import "syscall"

// Freeze stops the process without ending it: its connections stay open, and
// nothing is read from them.
func (c *Child) Freeze() error { return c.cmd.Process.Signal(syscall.SIGSTOP) }
