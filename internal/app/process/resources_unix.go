//go:build unix

package process

import (
	"fmt"
	"math"
	"syscall"
	"time"
)

// CPUTime returns the CPU time that this process has used, in user and kernel mode.
func CPUTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// EnoughFiles checks that n nodes can all be connected in this process: each
// pair has a connection each way, and both ends of each are here.
func EnoughFiles(n int) error {
	need := 2*n*(n-1) + 8*n + 64
	limit := FileLimit()
	if limit == 0 || limit >= need {
		return nil
	}
	return fmt.Errorf("%d nodes need about %d file descriptors, but this process may have %d: "+
		"raise the limit (ulimit -n) or take fewer nodes", n, need, limit)
}

// FileLimit returns how many file descriptors this process may have, or 0 if that is
// unknown.
func FileLimit() int {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 0
	}
	return int(min(uint64(limit.Cur), math.MaxInt32))
}
