// Package long keeps a plain go test quick. Slow tests run in full only if the environment variable
// ZYRE_TEST_LONG is 1, and tests that mostly wait run in parallel. Whole files of slow tests have the build
// tag long instead, so that a plain go test does not even compile them. make long sets both.
package long

import (
	"flag"
	"os"
	"runtime"
	"strconv"
	"testing"
)

// Variable is the environment variable that asks for full runs.
const Variable = "ZYRE_TEST_LONG"

// The number of tests that run concurrently after Overlap. It is lower for full runs, whose tests use more
// CPU, especially under the race detector.
const (
	quickWaiters = 16
	fullWaiters  = 8
)

// Wanted reports whether this is a long run.
func Wanted() bool { return os.Getenv(Variable) == "1" }

// Only skips a test unless this is a long run.
func Only(t testing.TB) {
	t.Helper()
	if !Wanted() {
		t.Skip("slow test: set " + Variable + "=1")
	}
}

// Pick returns full in a long run, and quick otherwise.
func Pick[T any](quick, full T) T {
	if Wanted() {
		return full
	}
	return quick
}

// ParallelIfQuick lets a slow simulation run while other tests wait. In a long run it stays serial, because
// a simulation checks for real sockets only if it runs alone.
func ParallelIfQuick(t *testing.T) {
	if !Wanted() {
		t.Parallel()
	}
}

// Overlap lets more parallel tests run concurrently than there are CPUs, unless the flag -parallel is given.
// It is for the TestMain of a package whose parallel tests mostly wait.
func Overlap() {
	flag.Parse()
	keep := false
	flag.Visit(func(f *flag.Flag) {
		// A fuzzer takes its number of processes from the same flag.
		keep = keep || f.Name == "test.parallel" || f.Name == "test.fuzz"
	})
	if !keep {
		waiters := max(Pick(quickWaiters, fullWaiters), runtime.GOMAXPROCS(0))
		_ = flag.Set("test.parallel", strconv.Itoa(waiters)) // any number is valid
	}
}
