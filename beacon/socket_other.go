//go:build !unix && !windows

package beacon

import (
	"errors"
	"os"
	"syscall"
)

func shareReceive(_, _ string, _ syscall.RawConn) error { return nil }

func bindInterface(syscall.RawConn, int) {}

func isTransient(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }
