//go:build unix

package lifecycle

import (
	"errors"
	"syscall"
)

// isBrokenPipe reports whether a write has failed because the reader has exited.
func isBrokenPipe(err error) bool { return errors.Is(err, syscall.EPIPE) }
