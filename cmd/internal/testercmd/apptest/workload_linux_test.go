//go:build long

package apptest

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// The workload injects faults one after another, so all but the first are injected while it is affected.
func TestFaultsOfTheWorkload(t *testing.T) {
	t.Parallel()
	program, err := os.Executable()
	check.NoError(t, err)
	for i, c := range []struct {
		faults           []string
		reaches, blocked string
	}{
		{[]string{"split workload '|' host-1", "loss workload 1%"}, "host-2", "host-1"},
		{[]string{"split host-1"}, "host-1 host-2", ""},
		{[]string{"split workload", "slow workload 64kbit/s"}, "", "host-1 host-2"},
		{[]string{"split workload host-1"}, "host-1", "host-2"},
		{[]string{"cut host-2 workload"}, "host-1", "host-2"},
		{[]string{"loss workload 100%", "loss 1%"}, "", "host-1 host-2"},
		{[]string{"loss workload 100%", "delay host-1 1ms"}, "", "host-1 host-2"},
		{[]string{"delay workload 10s"}, "", "host-1 host-2"},
	} {
		t.Run(strings.Join(c.faults, ","), func(t *testing.T) {
			if i > 0 {
				needFlag(t)
			}
			dial := Quote(program, dialArg)
			workload := "set -e\n"
			for _, line := range c.faults {
				workload += injectCommand + "1h " + line + "\n"
			}
			workload += fmt.Sprintf("for host in %s; do until %s $host; do :; done; done\n", c.reaches, dial)
			workload += fmt.Sprintf("for host in %s; do if %s $host; then exit 1; fi; done\n", c.blocked, dial)
			r, _ := runScript(t, Config{
				Hosts: 2, Duration: time.Hour, Workload: workload + "echo interrupt",
				Ready: dial + " host-1 && " + dial + " host-2", ReadyTimeout: time.Minute,
			}, "ZYRE_TESTER_HOST=1 "+Quote("exec", program, hangArg))
			wantVerdict(t, r, "not complete", "interrupted")
			if saved := mustParsePlan(t, r.Record.String()); len(saved.Faults) != len(c.faults) {
				t.Errorf("the record is\n%v", saved)
			}
		})
	}
}

func TestFaultsOfTheWorkloadEnd(t *testing.T) {
	needFlag(t)
	program, err := os.Executable()
	check.NoError(t, err)
	var workload string
	for _, line := range []string{"loss workload 100%", "split workload", "slow workload 8kbit/s", "delay workload 1s"} {
		workload += injectCommand + "1s " + line + " || exit\n"
	}
	workload += "until " + Quote(program, dialArg, "host-1") + "; do :; done; echo interrupt"
	r, _ := runScript(t, Config{Hosts: 1, Duration: time.Hour, Workload: workload}, Quote("exec", program, hangArg))
	wantVerdict(t, r, "not complete", "interrupted")
}

// A test that may use delays runs on a radio without loss, so only the limit causes gaps.
func TestASlowWorkloadIsLimitedInBothDirections(t *testing.T) {
	needFlag(t)
	program, err := os.Executable()
	check.NoError(t, err)
	probe := Quote("exec", program, probeArg)
	cfg := Config{Inject: []Kind{Delay}, Workload: "export ZYRE_TESTER_HOST=2; " + probe}
	_, lines := runScript(t, withPlan(t, cfg, "hosts 1\nduration 5s\n0s 5s slow workload 256kbit/s"), probe)
	for _, receiver := range []string{"host-1", workloadName} {
		if !strings.Contains(lines, receiver+": a gap") {
			t.Errorf("%s has received every datagram", receiver)
		}
	}
}
