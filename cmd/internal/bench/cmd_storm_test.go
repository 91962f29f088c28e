//go:build long

package bench

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestBenchStorm(t *testing.T) {
	long.Only(t)
	t.Setenv(clitest.AsProgram, "yes")
	code, stdout, stderr := clitest.Execute(t, "", "bench", "storm", "2000", "2")
	if code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	wantFigures(t, stdout, `quiet_p50 \d+ us`, `quiet_p99 \d+ us`, `storm_p50 \d+ us`, `storm_p99 \d+ us`, `storm_delay \d+\.\d\d of quiet_p99`,
		`storm_lines [1-9]\d* lines/s`, `storm_reported [1-9]\d* records`, `storm_collected [1-9]\d* records`, `storm_missing \d+ records`)
	if !strings.Contains(stdout, "storm_missing 0 ") {
		t.Errorf("2000 lines a second are too many:\n%s", stdout)
	}
	for _, args := range []string{"", "1", "0 1", "1 0", "x 1", "1 2 3"} {
		if code, _, _ := clitest.Execute(t, "", append([]string{"bench", "storm"}, strings.Fields(args)...)...); code != cli.ExitUsage {
			t.Errorf("%q: exit code %d", args, code)
		}
	}
}
