//go:build long

package apptest

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func lastOutput(r *Report) string {
	var lines strings.Builder
	for _, e := range r.Output {
		lines.WriteString(e.Source + ": " + e.Text + "\n")
	}
	return lines.String()
}

func TestTheWorkloadAndTheFaultsWaitUntilReady(t *testing.T) {
	long.Only(t)
	r, lines := runScript(t, withPlan(t, Config{
		Ready:        "echo x >>attempts; test $(wc -l <attempts) = 3 && readlink /proc/self/ns/net >net",
		ReadyTimeout: time.Minute,
		Workload:     "test -s net",
		Check:        "readlink /proc/self/ns/net | cmp - net && echo same host",
	}, "hosts 1\nduration 1s\n0.5s 0.6s freeze host-1"), "sleep 3600")
	wantVerdict(t, r, "passed", "after the start, at attempt 3")
	at := map[string]time.Duration{}
	for _, e := range r.timeline() {
		at[e.Label()] = e.At
	}
	if wait := at[string(Fault)] - at[readyName]; wait < time.Second/2 {
		t.Errorf("the fault began %v after the programs were ready:\n%s", wait, lines)
	}
	if got := lastOutput(r); got != "check: same host\n" {
		t.Errorf("the last output is %q", got)
	}
}

func TestProgramsThatAreNeverReadyFail(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]struct {
		ready, program string
		timeout        time.Duration
	}{
		"ended with exit code 7":        {"echo refused; exit 7", "sleep 3600", 2 * time.Second},
		"attempt 1 hung":                {"echo refused; sleep 3600", "sleep 3600", 2 * time.Second},
		"host-1 ended with exit code 3": {"echo refused; echo >die; exit 1", "until test -f ../die; do sleep 0.1; done; exit 3", time.Hour},
	} {
		t.Run(want, func(t *testing.T) {
			cfg := Config{Ready: c.ready, ReadyTimeout: c.timeout, Workload: "echo too early", Check: "echo too early"}
			r, lines := runScript(t, withPlan(t, cfg, "hosts 1\n0s 1s kill host-1"), c.program)
			wantVerdict(t, r, "failed", want)
			if strings.Contains(lines, "too early") || strings.Contains(lines, "FAULT") {
				t.Error("the test went on")
			}
			if got := lastOutput(r); got != "ready: refused\n" {
				t.Errorf("the last output is %q", got)
			}
		})
	}
}

func TestTheVerdictOmitsTheOutputOfReadyIfItPassed(t *testing.T) {
	long.Only(t)
	cfg := Config{Ready: "echo healthy", ReadyTimeout: time.Minute}
	r, _ := runScript(t, withPlan(t, cfg, "hosts 1\nduration 1s"), "sleep 3600")
	wantVerdict(t, r, "passed", "after the start")
	if got := lastOutput(r); got != "" {
		t.Errorf("the last output is %q, want none", got)
	}
}

// The fourth attempt would pass. Lower and higher exit codes are not fatal, nor is the same one of Config.Ready.
func TestAFatalExitOfTheCheckIsNotRetried(t *testing.T) {
	r, _ := runScript(t, withPlan(t, Config{
		Ready:        "test -e tried || { touch tried; exit 3; }",
		ReadyTimeout: time.Minute,
		Check:        "echo >>attempts; case $(wc -l <attempts) in 1) exit 1;; 2) exit 127;; 3) echo lost; exit 3;; esac",
		FatalExit:    3,
	}, "hosts 1\nduration 1s"), "sleep 3600")
	wantVerdict(t, r, "failed", "attempt 3 ended with exit code 3, which is fatal")
	if got := lastOutput(r); got != "check: lost\n" {
		t.Errorf("the last output is %q", got)
	}
}
