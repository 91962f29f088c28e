//go:build unix

package lifecycle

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

// EnoughFiles checks that the open file limit allows a full mesh of n nodes in this process. Each
// pair has one connection in each direction, and both ends of each are local.
func EnoughFiles(n int) error {
	need := 2*n*(n-1) + 8*n + 64
	limit := FileLimit()
	if limit == 0 || limit >= need {
		return nil
	}
	return fmt.Errorf("%d nodes need about %d file descriptors, but the limit is %d: raise it (ulimit -n) or use fewer nodes", n, need, limit)
}

// FileLimit returns this process's open file limit, or 0 if it is unknown.
func FileLimit() int {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 0
	}
	return int(min(uint64(limit.Cur), math.MaxInt32))
}
