// Package long keeps a plain go test quick. Tests that take long run in full only if the
// environment variable ZYRE_TEST_LONG is 1, and tests that mostly wait do so together.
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

// These many parallel tests run at once after Overlap. Full runs have fewer, since their tests
// compute more, above all under the race detector.
const (
	quickWaiters = 16
	fullWaiters  = 8
)

// wanted reports whether tests are to run in full.
func wanted() bool { return os.Getenv(Variable) == "1" }

// Only skips a test unless tests are to run in full.
func Only(t testing.TB) {
	t.Helper()
	if !wanted() {
		t.Skip("takes long: set " + Variable + "=1")
	}
}

// Pick returns full if tests are to run in full, and otherwise quick.
func Pick[T any](quick, full T) T {
	if wanted() {
		return full
	}
	return quick
}

// Overlap lets more parallel tests run at once than there are processors, unless the flag -parallel
// is given. It is for the TestMain of a package whose parallel tests mostly wait.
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
