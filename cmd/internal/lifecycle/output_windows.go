package lifecycle

import (
	"errors"
	"syscall"

	"golang.org/x/sys/windows"
)

// IsReaderGone reports whether a write has failed because the reader has exited.
func IsReaderGone(err error) bool {
	return errors.Is(err, windows.ERROR_NO_DATA) || errors.Is(err, windows.ERROR_BROKEN_PIPE) || errors.Is(err, syscall.EPIPE)
}
