package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
)

func TestFlagsRefuseValuesOutsideTheirLimits(t *testing.T) {
	for arg, want := range map[string]string{
		"count=0": "", "count=-1": "must not be negative", "count=x": "must be an integer",
		"rounds=1": "", "rounds=0": "must be positive",
		"hosts=2": "", "hosts=5": "", "hosts=1": "must be between 2 and 5", "hosts=6": "must be between 2 and 5",
		"wait=0": "", "wait=-1ns": "must not be negative", "wait=": "expected a duration",
		"every=1s": "", "every=999ms": "must be at least 1s",
		"size=1": "", "size=0M": "greater than 0", "size=much": "expected a size",
	} {
		var (
			n    int
			d    time.Duration
			size int64
		)
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		IntVar(fs, &n, "count", 0, "")
		IntVar(fs, &n, "rounds", 0, "").Positive()
		IntVar(fs, &n, "hosts", 0, "").Between(2, 5)
		DurationVar(fs, &d, "wait", 0, "")
		DurationVar(fs, &d, "every", 0, "").AtLeast(time.Second)
		SizeVar(fs, &size, "size", "2k", "")
		if size != 2048 {
			t.Fatalf("the default size is %d", size)
		}
		name, value, _ := strings.Cut(arg, "=")
		err := fs.Set(name, value)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("--%s: got %v, want %q", arg, err, want)
		}
	}
}
