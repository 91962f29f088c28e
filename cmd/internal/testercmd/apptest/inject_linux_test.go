//go:build long

package apptest

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// injectCommand is the test binary, even if another zyre is in the PATH.
const injectCommand = toolDir + "/zyre tester inject "

func TestInjectReturnsOnceTheFaultIsInEffect(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind         Kind
		unprivileged bool
	}{{Kill, false}, {Kill, true}, {Restart, false}, {Power, true}} {
		t.Run(fmt.Sprint(c.kind, ",user=", c.unprivileged), func(t *testing.T) {
			if c.kind != Kill {
				needFlag(t)
			}
			r, lines := runScript(t, Config{
				Hosts: 2, Duration: time.Hour, Unprivileged: c.unprivileged,
				Ready: "test -s host-1/pid && test -s host-2/pid", ReadyTimeout: time.Minute,
				Workload: "pid=$(cat host-2/pid); " + injectCommand + "2h " + string(c.kind) + " host-2 && " +
					"test ! -d /proc/$pid && test -d /proc/$(cat host-1/pid) && echo interrupt",
			}, "trap 'sleep 1; exit' TERM; sleep 3600 & echo $$ >pid; wait")
			if strings.Contains(lines, "needs user namespaces") {
				t.Skip(lines)
			}
			wantVerdict(t, r, "not complete", "interrupted")
			saved := mustParsePlan(t, r.Record.String())
			if len(saved.Faults) != 1 || saved.Faults[0].Kind != c.kind || saved.Faults[0].arguments() != "host-2" || !saved.IgnoreInject {
				t.Errorf("the record is\n%v", saved)
			}
		})
	}
}

func TestOnlyTheWorkloadCanInject(t *testing.T) {
	const try = injectCommand + "1s freeze host-1 | grep 'only the --workload'"
	cfg := Config{Ready: try + " && test -f host-1/refused", ReadyTimeout: time.Minute, Workload: "true", Check: try}
	r, lines := runScript(t, withPlan(t, cfg, "hosts 1\nduration 1s"), try+" && touch refused")
	wantVerdict(t, r, "failed", "refused: "+notAWorkload)
	if strings.Contains(lines, "FAULT") {
		t.Error("a fault was injected")
	}
	if err := Inject(t.Context(), "1s kill host-1"); !errors.Is(err, ErrInvalidInjection) {
		t.Errorf("outside a test: %v", err)
	}
}

func TestInjectExplainsARefusal(t *testing.T) {
	long.Only(t)
	refusals := map[string]string{
		"kill host-1":                 `invalid duration "kill"`,
		"1s":                          "expected DURATION FAULT",
		"$(seq 5000)":                 "cannot inject: the arguments are longer",
		"1s fire host-1":              `unknown fault "fire"`,
		"1s kill host-2":              `unknown host "host-2"`,
		"1h kill host-1":              "a freeze fault is scheduled",
		"1s $(echo power) host-1":     "--inject power",
		"1s $(echo delay) host-1 5ms": "--inject delay",
	}
	var workload strings.Builder
	for line := range refusals {
		workload.WriteString(injectCommand + line + "\n")
	}
	cfg := Config{Workload: workload.String() + "echo interrupt"}
	r, lines := runScript(t, withPlan(t, cfg, "hosts 1\n30m 31m freeze host-1"), "sleep 3600")
	for line, want := range refusals {
		if !strings.Contains(lines, want) {
			t.Errorf("%s: no error with %q", line, want)
		}
	}
	wantVerdict(t, r, "not complete", fmt.Sprintf("0 injected, %d refused", len(refusals)))
	if len(r.Record.Faults) > 0 || r.Record.IgnoreInject {
		t.Errorf("the record is\n%v", r.Record)
	}
}

func TestInjectedFaultsEndWithTheTest(t *testing.T) {
	needFlag(t)
	r, lines := runScript(t, Config{
		Hosts: 1, Duration: 3 * time.Second, Settle: time.Minute, Inject: []Kind{Delay},
		Workload: "trap '" + injectCommand + "1s kill host-1' TERM; " + injectCommand + "1h 'delay' host-1 5ms; sleep 3600 & wait",
	}, "sleep 3600")
	wantVerdict(t, r, "passed", "1 injected, 1 refused: the time for faults is over")
	before, after, _ := strings.Cut(lines, "stopping the workload")
	if !strings.Contains(before, "normal latency again") || !strings.Contains(after, "the time for faults is over") {
		t.Error("want the delay healed, and the late kill refused")
	}
}

func TestARecordedPlanIsNotInjectedTwice(t *testing.T) {
	const awaitFreeze = "until grep -q '^State:.T' /proc/$(cat host-1/pid)/status; do sleep 0.05; done"
	cfg := Config{
		Ready: "test -s host-1/pid", ReadyTimeout: time.Minute,
		Workload: injectCommand + "1s freeze host-1 && " + awaitFreeze + " && echo interrupt",
	}
	r, lines := runScript(t, withPlan(t, cfg, "hosts 1\ninject off\n0s 1h freeze host-1"), "sleep 3600 & echo $$ >pid; wait")
	wantVerdict(t, r, "not complete", "interrupted")
	if !strings.Contains(lines, "not injecting freeze host-1") || len(r.Record.Faults) != 1 || !r.Record.IgnoreInject {
		t.Errorf("the record is\n%v", r.Record)
	}
}

func TestAReplayPassesWithoutInjections(t *testing.T) {
	cfg := Config{Check: "! " + injectCommand + "1s kill host-1"}
	r, _ := runScript(t, withPlan(t, cfg, "hosts 1\nduration 1s\ninject off\n0s 1s freeze host-1"), "sleep 3600")
	wantVerdict(t, r, "passed", "1 refused")
}

func TestAWorkloadWithoutFaultsGetsAWarning(t *testing.T) {
	t.Parallel()
	for fault, warns := range map[string]bool{"": true, "0s 1s freeze host-1": false} {
		t.Run(fmt.Sprint(warns), func(t *testing.T) {
			r, _ := runScript(t, withPlan(t, Config{Workload: "true"}, "hosts 1\nduration 1s\n"+fault), "sleep 3600")
			if !r.OK() || strings.HasPrefix(r.Warning, "no fault occurred") != warns {
				t.Errorf("the test has %s with the warning %q", r.Verdict(), r.Warning)
			}
		})
	}
}
