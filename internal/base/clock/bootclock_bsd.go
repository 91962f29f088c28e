//go:build darwin || freebsd

package clock

import (
	"time"

	"golang.org/x/sys/unix"
)

// bootTime is a clock that keeps running while the host is suspended.
func bootTime() time.Duration {
	var t unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &t); err != nil {
		panic("invariant: cannot read CLOCK_MONOTONIC: " + err.Error())
	}
	return time.Duration(t.Nano())
}
