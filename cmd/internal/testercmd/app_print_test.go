//go:build long

package testercmd

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd/apptest"
)

func TestTesterAppSuggestsALongerDurationIfTheFaultsRanLate(t *testing.T) {
	for recorded, want := range map[time.Duration]string{
		10 * time.Second:         "add --plan faults.plan\n",
		12500 * time.Millisecond: "add --plan faults.plan --duration 12.5s\n",
	} {
		var stdout strings.Builder
		out := appPrinter{Printer: console.NewPrinter(&stdout, false)}
		out.report(&apptest.Report{
			Config: apptest.Config{Hosts: 1, Duration: 10 * time.Second},
			Record: &apptest.Plan{Hosts: 1, Duration: recorded},
		}, "faults.plan")
		if err := out.Flush(); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(stdout.String(), want) {
			t.Errorf("after %v of faults, the verdict lacks %q:\n%s", recorded, want, &stdout)
		}
	}
}
