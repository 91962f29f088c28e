package logfile

import (
	"errors"

	"golang.org/x/sys/windows"
)

// isSharingViolation reports whether a rename has failed because a program has the file open,
// such as a virus scanner.
func isSharingViolation(err error) bool { return errors.Is(err, windows.ERROR_SHARING_VIOLATION) }
