//go:build !linux && !darwin && !freebsd && !windows

package bootclock

import "time"

var started = time.Now()

// bootTime does not count sleep on all systems of this kind: use fencing there.
func bootTime() time.Duration { return time.Since(started) }
