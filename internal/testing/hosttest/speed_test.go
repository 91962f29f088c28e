package hosttest

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var _ = flag.Bool("measure", false, "stands for a flag that starts a measurement")

// TestPrintSpeedSettings only prints what TestOnlyQuickRunsUseMemory checks.
func TestPrintSpeedSettings(t *testing.T) {
	if !IsChild() {
		t.Skip("runs only in a child process")
	}
	fmt.Printf("TMPDIR=%s GOGC=%d\n", os.Getenv("TMPDIR"), debug.SetGCPercent(100))
}

func TestOnlyQuickRunsUseMemory(t *testing.T) {
	own := t.TempDir()
	for name, tt := range map[string]struct{ flag, variable, want string }{
		"quick":       {want: "TMPDIR=" + memoryDir() + " GOGC=400"},
		"long":        {variable: long.Variable + "=1", want: "TMPDIR= GOGC=400"},
		"own TMPDIR":  {variable: "TMPDIR=" + own, want: "TMPDIR=" + own + " GOGC=400"},
		"own GOGC":    {variable: "GOGC=50", want: "TMPDIR=" + memoryDir() + " GOGC=50"},
		"benchmark":   {flag: "-test.bench=^$", want: "TMPDIR= GOGC=100"},
		"measurement": {flag: "-measure", want: "TMPDIR= GOGC=100"},
	} {
		child := exec.Command(os.Args[0], "-test.run=^TestPrintSpeedSettings$", cmp.Or(tt.flag, "-test.v"))
		child.Env = append(os.Environ(), childVariable+"=1", "TMPDIR=", "GOGC=", long.Variable+"=", cmp.Or(tt.variable, "GOGC="))
		if out, err := child.Output(); !strings.Contains(string(out), tt.want+"\n") {
			t.Errorf("%s: want %s, got %v:\n%s", name, tt.want, err, out)
		}
	}
}
