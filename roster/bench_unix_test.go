//go:build unix

package roster_test

import (
	"fmt"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/roster"
)

// BenchmarkAdd creates a roster, and adds its members one by one. The elapsed time depends on the disk.
func BenchmarkAdd(b *testing.B) {
	cpuTime := func() time.Duration {
		var usage syscall.Rusage
		check.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	for _, members := range []int{100, 1000} {
		b.Run(fmt.Sprint(members), func(b *testing.B) {
			before := cpuTime()
			for b.Loop() {
				dir := b.TempDir()
				owner := filepath.Join(dir, "office")
				check.NoError(b, roster.Init(owner, "office"))
				for i := range members {
					name := fmt.Sprint("sensor-", i)
					check.NoError(b, roster.Add(owner, filepath.Join(dir, name), name, "sensor"))
				}
			}
			b.ReportMetric((cpuTime()-before).Seconds()/float64(b.N), "cpu-s/op")
		})
	}
}
