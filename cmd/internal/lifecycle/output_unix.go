//go:build unix

package lifecycle

import (
	"errors"
	"syscall"
)

// IsReaderGone reports whether a write has failed because the reader has exited.
func IsReaderGone(err error) bool { return errors.Is(err, syscall.EPIPE) }
