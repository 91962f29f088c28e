package lifecycle

import "errors"

// Freeze returns errors.ErrUnsupported: Windows has no signal that suspends a process.
func (c *Child) Freeze() error { return errors.ErrUnsupported }
