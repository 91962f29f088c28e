//go:build long

package apptest

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestProgramsAreNotSuspendedForSIGTERM(t *testing.T) {
	t.Parallel()
	const script = `trap 'echo TERM; stop=yes' TERM; trap 'echo CONT' CONT; touch up; until test "$stop"; do sleep 0.1; done; sleep 0.1`
	ready := Config{Ready: "test -e host-1/up && test -e host-2/up", ReadyTimeout: time.Minute}
	for name, c := range map[string]struct {
		plan, workload, source string
	}{
		"restart":  {"0s 0s restart host-1", "", "host-1"},
		"workload": {"", script, workloadName},
		"end":      {"", "", "host-2"},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "workload" {
				needFlag(t)
			}
			cfg := ready
			cfg.Workload = c.workload
			_, lines := runScript(t, withPlan(t, cfg, "hosts 2\nduration 1s\n"+c.plan), "test -e up && echo interrupt; "+script)
			if !strings.Contains(lines, c.source+": TERM\n") || strings.Contains(lines, ": CONT\n") {
				t.Errorf("want SIGTERM on %s, and no SIGCONT", c.source)
			}
		})
	}
}

func TestAFrozenProgramIsResumedForSIGTERM(t *testing.T) {
	cfg := Config{Ready: "test -e host-1/up", ReadyTimeout: time.Minute}
	cfg.Workload = "until grep -q stopped /proc/$(cat host-1/pid)/status; do sleep 0.1; done; echo interrupt"
	_, lines := runScript(t, withPlan(t, cfg, "hosts 1\n0s 1h freeze host-1"), "echo $$ >pid; "+onTerm("echo saved; exit"))
	if !strings.Contains(lines, "host-1: saved\n") {
		t.Error("the program did not handle SIGTERM")
	}
}

// Python runs handlers only in its main thread, which sleeps on if another thread receives the signal.
func TestAThreadedProgramHandlesSIGTERMRightAfterAFreeze(t *testing.T) {
	needFlag(t)
	python, err := exec.LookPath("/usr/bin/python3")
	if err != nil {
		t.Skip(err)
	}
	program := filepath.Join(t.TempDir(), "threads.py")
	check.NoError(t, os.WriteFile(program, []byte(`import signal, threading
done = threading.Event()
signal.signal(signal.SIGTERM, lambda number, frame: done.set())
workers = [threading.Thread(target=done.wait) for n in range(16)]
for worker in workers: worker.start()
open("up", "w").close()
done.wait()
`), 0o644))
	cfg := Config{Ready: "test $(ls host-*/up | wc -l) = 3", ReadyTimeout: time.Minute}
	const plan = "hosts 3\nduration 1s\n0s 0.5s freeze host-1 host-2 host-3\n0.5s 0.5s restart host-1 host-2 host-3"
	_, lines := runScript(t, withPlan(t, cfg, plan), "test -e up || "+Quote("exec", python, program))
	if !strings.Contains(lines, "restart") || strings.Contains(lines, "SIGKILL") {
		t.Error("want a restart without SIGKILL")
	}
}

func TestKillTargetsNeverIncludeTheTestersOwnGroup(t *testing.T) {
	start := func(attr *syscall.SysProcAttr) int {
		cmd := exec.CommandContext(t.Context(), "sleep", "3600")
		cmd.SysProcAttr = attr
		check.NoError(t, cmd.Start())
		t.Cleanup(func() { _ = cmd.Wait() })
		return cmd.Process.Pid
	}
	tool := start(nil)
	leader := start(&syscall.SysProcAttr{Setpgid: true})
	member := start(&syscall.SysProcAttr{Setpgid: true, Pgid: leader})
	got := killTargets([]int{member, tool, leader})
	slices.Sort(got)
	if want := []int{-leader, tool}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
