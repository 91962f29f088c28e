//go:build long

package apptest

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// onTerm returns a shell script that creates the file "up", and runs action on SIGTERM.
func onTerm(action string) string {
	return "ulimit -c 0; trap " + Quote(action) + " TERM; sleep 3600 & : >up; wait"
}

// child returns a command that runs script in a child process.
func child(script string) string { return Quote("sh", "-c", script) }

// stopOnce runs script until a restart fault stops it. A restarted program interrupts the test.
func stopOnce(t *testing.T, script string) (*Report, string) {
	t.Helper()
	cfg := Config{Ready: "test -e host-1/up", ReadyTimeout: time.Minute}
	return runScript(t, withPlan(t, cfg, "hosts 1\nduration 1h\n0s 0s restart host-1"), "test -e up && echo interrupt && exec sleep 3600; "+script)
}

func TestACrashDuringARestartFailsTheTest(t *testing.T) {
	t.Parallel()
	for want, script := range map[string]string{
		"ended with signal SIGSEGV":                       onTerm("kill -SEGV $$"),
		"background process sh ended with signal SIGABRT": child(onTerm("kill -ABRT $$")) + " & exec sleep 3600",
		`printed "panic: closed"`:                         onTerm(`printf 'panic: closed\n\ngoroutine 1 [running]:\n'; exit 0`),
	} {
		t.Run(want, func(t *testing.T) {
			r, lines := stopOnce(t, script)
			wantVerdict(t, r, "failed", "host-1 "+want+" while stopping")
			if !strings.Contains(lines, "host-1: "+want) || strings.Contains(lines, "restarts") {
				t.Error("want the crash in the timeline, and no restart")
			}
		})
	}
}

// recordsExits reports whether the kernel keeps the status of a reaped process for its pidfd.
func recordsExits(t *testing.T) bool {
	t.Helper()
	pidfd := -1
	cmd := exec.Command("true")
	cmd.SysProcAttr = &syscall.SysProcAttr{PidFD: &pidfd}
	check.NoError(t, cmd.Run())
	defer unix.Close(pidfd)
	info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_EXIT}
	return unix.IoctlPidfdInfo(pidfd, &info) == nil && info.Mask&unix.PIDFD_INFO_EXIT != 0
}

func TestAWrapperCannotHideACrash(t *testing.T) {
	if !recordsExits(t) {
		t.Skip("needs Linux 6.15")
	}
	r, _ := stopOnce(t, "exec 2>/dev/null; trap 'wait; exit 0' TERM; "+child(onTerm("kill -BUS $$"))+" & wait")
	wantVerdict(t, r, "failed", "background process sh ended with signal SIGBUS while stopping")
}

func TestAnOrdinaryExitDuringARestartIsNotAFailure(t *testing.T) {
	r, _ := stopOnce(t, child(onTerm("exit 1"))+"; true")
	wantVerdict(t, r, "not complete", "none ended with an error")
}

func TestExitCode2OfAScriptIsNotAPanic(t *testing.T) {
	r, _ := stopOnce(t, "exec 2>/dev/null; "+onTerm("exit 2"))
	wantVerdict(t, r, "not complete", "none ended with an error")
}

func TestOnlyAGoProgramWithRedirectedErrorsHidesAPanic(t *testing.T) {
	stderr, err := os.Stat("/proc/self/fd/2")
	check.NoError(t, err)
	other, err := os.Stat(t.TempDir())
	check.NoError(t, err)
	if hidesPanic(os.Getpid(), stderr) || !hidesPanic(os.Getpid(), other) {
		t.Error("want a hidden panic only if the tester does not read standard error")
	}
}

func TestACrashAtTheEndFailsTheTest(t *testing.T) {
	long.Only(t)
	cfg := Config{Hosts: 1, Duration: MinDuration, Settle: time.Minute, Check: "test -e host-1/up"}
	r, _ := runScript(t, cfg, onTerm("kill -SEGV $$"))
	wantVerdict(t, r, "failed", "host-1 ended with signal SIGSEGV while stopping")
}

func TestACrashOfTheStoppingWorkloadFailsTheTest(t *testing.T) {
	needFlag(t)
	r, _ := runScript(t, Config{Hosts: 1, Duration: 5 * time.Second, Workload: onTerm("kill -SEGV $$")}, "sleep 3600")
	wantVerdict(t, r, "failed", "workload ended with signal SIGSEGV while stopping")
}

// The parent never reaps its child, so the supervisor sees the crash only during the fault.
func TestAKillDoesNotHideAnEarlierCrash(t *testing.T) {
	cfg := Config{Ready: "grep -q zombie /proc/$(cat host-1/pid)/status", ReadyTimeout: time.Minute}
	const crash = "until grep -q sleep /proc/$PPID/comm; do sleep 0.1; done; echo $$ >pid; kill -SEGV $$"
	r, _ := runScript(t, withPlan(t, cfg, "hosts 1\nduration 1h\n0s 1h kill host-1"), "ulimit -c 0; "+child(crash)+" & exec sleep 3600")
	wantVerdict(t, r, "failed", "background process sh ended with signal SIGSEGV")
}

func TestWhichExitsAfterSIGTERMAreCrashes(t *testing.T) {
	const signaled, unrelated = 1, 2
	const traceback = "Traceback (most recent call last):\n  File \"app.py\", line 3, in "
	code := func(n int) syscall.WaitStatus { return syscall.WaitStatus(n << 8) }
	for _, c := range []struct {
		exit
		output string
		hidden bool
		crash  bool
	}{
		{exit: exit{}},
		{Status: code(1)},
		{Status: code(130)},
		{Status: code(143)},
		{Status: code(255)},
		{Status: syscall.WaitStatus(syscall.SIGTERM)},
		{Status: syscall.WaitStatus(syscall.SIGPIPE)},
		{Status: syscall.WaitStatus(syscall.SIGKILL), Orphan: true, PID: signaled},
		{Status: code(2), Orphan: true, PID: unrelated},
		{Status: code(2)},
		{Status: code(2), Orphan: true, PID: signaled},
		{Status: code(1), output: traceback + "flush"},
		{output: traceback + "<module>"},
		{output: "panic: mode is off"},
		{output: "panic: recovered\ngoroutine 1 [running]:"},
		{output: "Aborted!"},
		{output: "http: panic serving 10.77.0.2:4000: closed"},
		{crash: true, Status: syscall.WaitStatus(syscall.SIGKILL)},
		{crash: true, Status: code(2), hidden: true},
		{crash: true, Status: code(2), output: "panic: closed"},
		{crash: true, Status: code(2), output: "SIGABRT: abort\n\ngoroutine 0 gp=0x1 m=0 [idle]:"},
		{crash: true, output: "fatal error: concurrent map writes\n\ngoroutine 7 [running]:"},
		{crash: true, Status: code(2), Orphan: true, PID: signaled, hidden: true},
		{crash: true, Status: code(101)},
		{crash: true, Status: code(139)},
		{crash: true, Status: code(1), output: traceback + "<module>"},
		{output: "java.io.IOException: closed\n\tat Server.main(Server.java:3)"},
		{output: `Exception in thread "worker" was handled`},
		{output: "Exception in thread pool: retrying"},
		{crash: true, output: `Exception in thread "Thread-0" java.lang.IllegalStateException: flush failed`},
		{crash: true, output: `saving...Exception in thread "main" Server$Failure`},
		{crash: true, output: "Exception in thread Thread-1 (flush):\n" + traceback + "_bootstrap_inner"},
		{crash: true, output: "Exception ignored in atexit callback: <function save at 0x7f>\n" + traceback + "save"},
		{crash: true, output: "thread 'flusher' panicked at src/main.rs:4:5:"},
		{crash: true, output: "Node.js v22.1.0"},
		{crash: true, output: "==12==ERROR: AddressSanitizer: heap-use-after-free"},
		{crash: true, output: "Aborted (core dumped)"},
		{crash: true, output: "run.sh: line 3:    12 Segmentation fault      ./server"},
	} {
		s := shutdown{targets: map[int]target{signaled: {pidfd: -1, hidesPanic: c.hidden}}}
		for line := range strings.SplitSeq(c.output, "\n") {
			s.onLine([]byte(line))
		}
		if got := s.crashOf(c.exit) + s.end(); (got != "") != c.crash {
			t.Errorf("%s after %q: got the crash %q, want one: %v", c.exit, c.output, got, c.crash)
		}
	}
}
