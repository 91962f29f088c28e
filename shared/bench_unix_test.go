//go:build unix

package shared_test

import (
	"context"
	"fmt"
	"iter"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// BenchmarkUpdates measures updates from the call of Set until another member has merged them.
func BenchmarkUpdates(b *testing.B) { updates(b, shared.Options{}) }

// BenchmarkSaved is like BenchmarkUpdates for a writer with a file.
func BenchmarkSaved(b *testing.B) {
	updates(b, shared.Options{File: filepath.Join(b.TempDir(), "bench.map")})
}

func updates(b *testing.B, opts shared.Options) {
	nodes := zyretest.Mesh(b, 2)
	writer := open(b, nodes[0], "bench", opts)
	reader := open(b, nodes[1], "bench", shared.Options{})
	value := make([]byte, 32)
	keys := make([]string, 1000)
	for i := range keys {
		keys[i] = fmt.Sprint("sensor/", i)
	}
	ctx := context.Background()
	n := 0
	before := cpuTime(b)
	for b.Loop() {
		if err := writer.Set(ctx, keys[n%len(keys)], value); err != nil {
			b.Fatal(err)
		}
		n++
	}
	if err := writer.Set(ctx, "last", value); err != nil {
		b.Fatal(err)
	}
	zyretest.Wait(b, func() bool {
		_, ok := reader.Get("last")
		return ok
	}, "the last update does not arrive")
	b.ReportMetric(float64((cpuTime(b)-before).Nanoseconds())/float64(n), "processor-ns/op")
}

// BenchmarkNewcomer joins a map of 100 000 keys.
func BenchmarkNewcomer(b *testing.B) {
	first := zyretest.Start(b, zyre.Config{})
	full := open(b, first, "bench", shared.Options{})
	for i := range 100_000 {
		if err := full.Set(context.Background(), fmt.Sprint("key/", i), []byte("0123456789")); err != nil {
			b.Fatal(err)
		}
	}
	var used time.Duration
	for b.Loop() {
		b.StopTimer()
		node := zyretest.Start(b, zyre.Config{}, first)
		before := cpuTime(b)
		b.StartTimer()
		sm := open(b, node, "bench", shared.Options{})
		b.StopTimer()
		used += cpuTime(b) - before
		n := 0
		for range sm.All("") {
			n++
		}
		if n != 100_000 {
			b.Fatalf("the newcomer has %d keys", n)
		}
		b.StartTimer()
	}
	b.ReportMetric(float64(used.Milliseconds())/float64(b.N), "processor-ms/op")
}

// BenchmarkPrefixes lists the ten settings of each device in turn, in a map that has not been listed before.
func BenchmarkPrefixes(b *testing.B) {
	for _, keys := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint(keys), func(b *testing.B) {
			var used time.Duration
			for b.Loop() {
				sm := settings(b, keys/10)
				runtime.GC()
				found, before := 0, cpuTime(b)
				for device := range keys / 10 {
					for range sm.All(fmt.Sprintf("device/%d/", device)) {
						found++
					}
				}
				used += cpuTime(b) - before
				check.Equal(b, "keys", found, keys)
			}
			b.ReportMetric(used.Seconds()*1000/float64(b.N), "processor-ms/op")
		})
	}
}

// BenchmarkWatchers measures a write to a map in which each device has its own Watch loop.
func BenchmarkWatchers(b *testing.B) {
	for _, devices := range []int{1, 100, 1000} {
		b.Run(fmt.Sprint(devices), func(b *testing.B) {
			sm := settings(b, devices)
			for device := range devices {
				next, stop := iter.Pull2(sm.Watch(b.Context(), fmt.Sprintf("device/%d/", device)))
				defer stop()
				next()
			}
			for b.Loop() {
				check.NoError(b, sm.Set(b.Context(), "device/0/0", []byte("off")))
			}
		})
	}
}

func settings(b *testing.B, devices int) *shared.Map {
	sm := open(b, zyretest.Start(b, zyre.Config{}), "settings", shared.Options{})
	for i := range 10 * devices {
		check.NoError(b, sm.Set(b.Context(), fmt.Sprintf("device/%d/%d", i/10, i%10), []byte("on")))
	}
	return sm
}

// BenchmarkAtRest measures the CPU time per second of ten idle nodes, without a map and as members
// of one.
func BenchmarkAtRest(b *testing.B) {
	for _, members := range []bool{false, true} {
		b.Run(fmt.Sprint("members=", members), func(b *testing.B) {
			for _, node := range zyretest.Mesh(b, 10) {
				if members {
					open(b, node, "bench", shared.Options{})
				}
			}
			<-time.After(3 * time.Second) // wait until the members have exchanged their content
			before := cpuTime(b)
			for b.Loop() {
				<-time.After(time.Second)
			}
			b.ReportMetric(float64((cpuTime(b)-before).Microseconds())/float64(b.N), "processor-µs/op")
		})
	}
}

// cpuTime returns the CPU time that this process has used.
func cpuTime(b *testing.B) time.Duration {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
