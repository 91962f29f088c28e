//go:build !linux && !darwin && !freebsd && !windows

package clock

import "time"

var started = time.Now()

// bootTime may exclude suspended time on these systems, so leases need fencing there.
func bootTime() time.Duration { return time.Since(started) }
