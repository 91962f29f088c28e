//go:build !unix

package actor

import (
	"errors"
	"os/exec"
)

func ownProcessGroup(*exec.Cmd) {}

// Suspend is not supported on this system.
func (p *Process) Suspend() error { return errors.ErrUnsupported }

// Wake is not supported on this system.
func (p *Process) Wake() error { return errors.ErrUnsupported }
