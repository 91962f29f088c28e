package hosttest

import (
	"flag"
	"os"
	"runtime/debug"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/curve/keymemo"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// gcPercent trades memory for CPU time. Most tests have so small a heap that the collector would run constantly.
const gcPercent = 400

// narrowMemoryLimit is the soft limit of a 32-bit process, whose address space gcPercent could otherwise exhaust.
const narrowMemoryLimit = 1 << 30

// speedUp makes tests cheaper, unless the environment has a setting of its own. A quick run keeps its temporary
// files in RAM, because flushing and deleting them takes half of the time of many tests. Each passphrase's key is
// derived once. Measurements are left alone.
func speedUp() {
	if isMeasurement() {
		return
	}
	keymemo.Enable()
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
		if strconv.IntSize == 32 {
			debug.SetMemoryLimit(narrowMemoryLimit)
		}
	}
	if dir := memoryDir(); dir != "" && os.Getenv("TMPDIR") == "" && !long.Wanted() {
		_ = os.Setenv("TMPDIR", dir) // fails only for an invalid name
	}
}

// isMeasurement reports whether the command line asks for benchmarks, or has a flag of the package's own. Such
// flags start tests that measure or that fill a limit.
func isMeasurement() (found bool) {
	flag.Parse()
	flag.Visit(func(f *flag.Flag) {
		found = found || f.Name == "test.bench" || !strings.HasPrefix(f.Name, "test.")
	})
	return found
}
