// Package bootclock reads the time since the host booted. Unlike Go's monotonic clock, it includes
// time spent suspended, and it is the same in all processes on the host.
package bootclock

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/virtual"
)

// Now returns the time since this host booted, including time spent suspended. In a simulation it
// returns the virtual time.
func Now() time.Duration {
	if virtual.Active() {
		return time.Duration(time.Now().UnixNano())
	}
	return bootTime()
}

// Mono is like Now, but returns the time for an engine.
func Mono() mono.Time { return mono.Time(Now()) }
