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

// waiters is how many parallel tests run at once after Overlap.
const waiters = 16

// Wanted reports whether tests are to run in full.
func Wanted() bool { return os.Getenv(Variable) == "1" }

// Only skips a test unless tests are to run in full.
func Only(t testing.TB) {
	t.Helper()
	if !Wanted() {
		t.Skip("takes long: set " + Variable + "=1")
	}
}

// Pick returns full if tests are to run in full, and otherwise quick.
func Pick[T any](quick, full T) T {
	if Wanted() {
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
		_ = flag.Set("test.parallel", strconv.Itoa(max(waiters, runtime.GOMAXPROCS(0)))) // any number is valid
	}
}
