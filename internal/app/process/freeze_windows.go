package process

import "errors"

// Freeze fails: Windows has no signal that stops a process.
func (c *Child) Freeze() error { return errors.ErrUnsupported }
