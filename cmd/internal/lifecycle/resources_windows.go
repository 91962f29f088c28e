package lifecycle

import (
	"syscall"
	"time"
)

// CPUTime returns the CPU time that this process has used, in user and kernel mode.
func CPUTime() time.Duration {
	self, err := syscall.GetCurrentProcess()
	if err != nil {
		return 0
	}
	var creation, exit, kernel, user syscall.Filetime
	if err := syscall.GetProcessTimes(self, &creation, &exit, &kernel, &user); err != nil {
		return 0
	}
	return hundredNanos(kernel) + hundredNanos(user)
}

// hundredNanos reads a duration that Windows counts in units of 100 ns.
func hundredNanos(f syscall.Filetime) time.Duration {
	return time.Duration(int64(f.HighDateTime)<<32|int64(f.LowDateTime)) * 100
}

// EnoughFiles has nothing to check: Windows sets no such limit on sockets.
func EnoughFiles(int) error { return nil }

// FileLimit returns 0: there is no limit.
func FileLimit() int { return 0 }
