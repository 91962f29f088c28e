//go:build long

package apptest

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// withPlan returns cfg with the hosts, duration and faults of a plan.
func withPlan(t *testing.T, cfg Config, text string) Config {
	t.Helper()
	cfg.Plan = mustParsePlan(t, text)
	cfg.Hosts = cfg.Plan.Hosts
	cfg.Duration = cfg.Plan.Duration
	cfg.Settle = time.Minute
	return cfg
}

// orphan returns a script that runs action in a process whose parent has exited.
func orphan(launcher, action string) string {
	return "ulimit -c 0; mkfifo go; (" + launcher + " sh -c 'read x <go; " + action + "' &); echo >go; "
}

func TestADaemonCrashFailsTheTest(t *testing.T) {
	t.Parallel()
	for want, script := range map[string]string{
		"signal SIGSEGV": orphan("setsid", "kill -SEGV $$"),
		"signal SIGKILL": orphan("setsid", "kill -KILL $$"),
		"exit code 2":    orphan("setsid", "exit 2") + "sleep 3600",
		"signal SIGABRT": orphan("", "kill -ABRT $$") + "sleep 3600",
		"exit code 3":    "(while kill -0 $$; do sleep 0.1; done; exit 3) &",
	} {
		t.Run(want, func(t *testing.T) {
			r, _ := runScript(t, Config{Hosts: 1, Duration: time.Hour}, script)
			wantVerdict(t, r, "failed", "host-1 background process sh ended with "+want)
		})
	}
}

func TestHarmlessOrphansPass(t *testing.T) {
	t.Parallel()
	for name, script := range map[string]string{
		"clean exit":     orphan("setsid", "echo $$ >pid"),
		"stopped daemon": orphan("setsid", "echo $$ >pid; kill $$"),
		"failed helper":  orphan("", "echo $$ >pid; exit 1") + "sleep 3600",
	} {
		t.Run(name, func(t *testing.T) {
			cfg := Config{Hosts: 1, Duration: MinDuration, Settle: time.Minute, Check: "test ! -d /proc/$(cat host-1/pid)"}
			r, _ := runScript(t, cfg, script)
			wantVerdict(t, r, "passed", "none ended")
		})
	}
}

func TestAWorkloadErrorFailsTheTest(t *testing.T) {
	r, _ := runScript(t, Config{Hosts: 1, Duration: time.Hour, Workload: "exit 4"}, "sleep 3600")
	wantVerdict(t, r, "failed", "none ended with an error; workload ended with exit code 4")
}

func TestTheVerdictSaysWhetherAFaultTestedTheWorkload(t *testing.T) {
	t.Parallel()
	const lateFault = "5s 6s freeze host-1"
	for name, c := range map[string]struct{ workload, plan, want string }{
		"ended":      {"true", lateFault, "ended before the first fault"},
		"background": {"sleep 3600 &", lateFault, "did not fail during the faults"},
		"no fault":   {"true", "duration 1s", "no fault occurred"},
	} {
		t.Run(name, func(t *testing.T) {
			r, _ := runScript(t, withPlan(t, Config{Workload: c.workload}, "hosts 1\n"+c.plan), "sleep 3600")
			wantVerdict(t, r, "passed", c.want)
		})
	}
}

func TestTheWorkloadFinishesBeforeTheCheck(t *testing.T) {
	needFlag(t)
	r, _ := runScript(t, withPlan(t, Config{
		Workload: `sh -c 'trap "sleep 1; readlink /proc/self/ns/net >net; exit" TERM; sleep 3600 & wait'; true`,
		Check:    `test $(readlink /proc/self/ns/net | sort -u - net host-1/net | wc -l) = 3`,
	}, "hosts 1\n0s 1s kill host-1"), "readlink /proc/self/ns/net >net")
	wantVerdict(t, r, "passed", "at attempt 1")
}

func TestUnprivilegedCommands(t *testing.T) {
	const unprivileged = `test $(id -u):$(id -g):$USER = 65534:65534:nobody && test -O . && grep -q 'CapEff:.0*$' /proc/self/status`
	cfg := Config{Unprivileged: true, Workload: unprivileged, Check: unprivileged + " && test -f host-1/file"}
	r, lines := runScript(t, withPlan(t, cfg, "hosts 1\nduration 1s"), unprivileged+" && touch file")
	if strings.Contains(lines, "needs user namespaces") {
		t.Skip(lines)
	}
	wantVerdict(t, r, "passed", "after the faults")
}

func TestNamesFollowAddresses(t *testing.T) {
	needFlag(t)
	r, _ := runScript(t, withPlan(t, Config{
		Workload: "while :; do getent hosts host-2 >>seen; sleep 0.1; done",
		Check:    "grep -q 10.77.0.52 seen && getent hosts host-2 | grep -w 10.77.0.2 && tail -1 host-2/own | grep 10.77.0.2/",
	}, "hosts 2\n0s 3s address host-2"), "getent hosts host-1 && while :; do /sbin/ip -br addr show eth0 >>own; sleep 0.1; done")
	wantVerdict(t, r, "passed", "after the faults")
}

func TestTheMachinesEntriesForHostsAreHidden(t *testing.T) {
	got := withoutNames("127.0.0.1 localhost HOST-1\n192.0.2.1 host-1 # old\n192.0.2.2\thost-10", []*host{{name: "host-1"}})
	if want := "127.0.0.1 localhost\n192.0.2.2 host-10\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The program stops only after the split has ended, so the restart must not hold up other faults.
func TestARestartWaitsForAGracefulStop(t *testing.T) {
	needFlag(t)
	r, lines := runScript(t, withPlan(t, Config{
		Ready:        "test -s host-1/log",
		ReadyTimeout: time.Minute,
		Check:        `test "$(echo $(cat host-1/log))" = "start stop start"`,
	}, "hosts 2\nduration 1s\n0s 0.5s restart host-1\n0.1s 0.2s split host-1"),
		"trap 'sleep 2; echo stop | tee -a log; exit 1' TERM; sleep 3600 & echo start >>log; wait")
	wantVerdict(t, r, "passed", "after the faults")
	_, afterSplit, _ := strings.Cut(lines, "the split is over")
	if !strings.Contains(afterSplit, "host-1: stop\nhost-1: ignoring exit code 1 after SIGTERM\nHEALED: host-1 restarts") {
		t.Error("want the end of the split, then the stop, then the restart")
	}
}

func TestARestartKillsAProgramThatDoesNotStop(t *testing.T) {
	needFlag(t)
	cfg := Config{Ready: "test -f host-1/lock", ReadyTimeout: time.Minute}
	r, lines := runScript(t, withPlan(t, cfg, "hosts 1\nduration 1s\n0s 0s restart host-1"),
		"trap '' TERM; exec 9>>lock; flock -n 9 || exit 5; sleep 3600")
	wantVerdict(t, r, "passed", "none ended")
	if !strings.Contains(lines, "sending SIGKILL") {
		t.Error("the timeline does not mention SIGKILL")
	}
}

// A program that cannot recover needs time to fail, even if its fault ends with the test.
func TestARestartedProgramRunsForAWhileBeforeTheCheck(t *testing.T) {
	needFlag(t)
	t.Parallel()
	for _, kind := range []Kind{Kill, Restart, Power} {
		t.Run(string(kind), func(t *testing.T) {
			plan := "hosts 1\nduration 1s\n0.9s 1s " + string(kind) + " host-1"
			r, _ := runScript(t, withPlan(t, Config{Check: "true"}, plan), "exec sleep 3600")
			wantVerdict(t, r, "passed", "after the faults")
			at := map[string]time.Duration{}
			for _, e := range r.timeline() {
				at[e.Label()] = e.At
			}
			if ran := at[checkName] - at[string(Healed)]; ran < minRestartedRunTime {
				t.Errorf("the check passed %v after the restart, want at least %v", ran, minRestartedRunTime)
			}
		})
	}
}

func TestARestartSparesTheToolsOfOtherFaultsAndIsRecordedWithItsRealEnd(t *testing.T) {
	needFlag(t)
	cfg := Config{Ready: "test -e host-1/ready && test -e host-2/ready", ReadyTimeout: time.Minute}
	const plan = "hosts 2\nduration 2s\n0.1s 0.2s restart host-1\n0.1s 0.2s restart host-2\n0.1s 0.1s reset host-1\n0.1s 0.2s address host-1\n" +
		"0.3s 0.4s split host-1\n1s 1.1s kill host-2"
	r, timeline := runScript(t, withPlan(t, cfg, plan), `test $ZYRE_TESTER_HOST = 1 -o -e ready || trap 'sleep 5; exit' TERM; touch ready; sleep 3600 & wait`)
	if !r.OK() {
		t.Fatalf("%s %+v", r.Incomplete, r.Checks)
	}
	if _, later, _ := strings.Cut(timeline, "host-2 restarts"); strings.Contains(later, "split") || !strings.Contains(later, "host-2 is killed") {
		t.Errorf("the slow restart has delayed the split, or overlapped with the kill:\n%s", timeline)
	}
	for _, f := range r.Record.Faults {
		if f.Kind == Restart && f.Hosts[0] == 2 && f.End-f.Start < 5*time.Second {
			t.Errorf("the slow restart is recorded from %v to %v", f.Start, f.End)
		}
	}
}

func TestAProgramMayUseTheBuiltinsOfItsShell(t *testing.T) {
	cfg := Config{Command: []string{"bash", "-c", "declare -A seen; exec sleep 5"}}
	if !hasTool("bash") {
		t.Skip("needs bash")
	}
	check.NoError(t, cfg.CheckCommands())
}
