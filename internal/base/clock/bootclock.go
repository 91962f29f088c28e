package clock

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
)

// SinceBoot returns the time since this host booted, including time spent suspended. In a simulation it
// returns the virtual time.
func SinceBoot() time.Duration {
	if virtual.Active() {
		return time.Duration(time.Now().UnixNano())
	}
	return bootTime()
}

// MonoSinceBoot is like Now, but returns the time for an engine.
func MonoSinceBoot() mono.Time { return mono.Time(SinceBoot()) }
