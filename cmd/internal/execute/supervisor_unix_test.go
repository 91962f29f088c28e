//go:build unix

package execute

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// A script is a shell command that runs in the background. All its processes inherit one output
// pipe, so EOF on that pipe shows that all of them have exited.
type script struct {
	t      *testing.T
	output *bufio.Reader
	input  *os.File
	result chan error
}

func newSupervisor(t *testing.T) *Supervisor {
	t.Parallel()
	s := NewSupervisor()
	t.Cleanup(s.Close)
	return s
}

func startScript(ctx context.Context, t *testing.T, s *Supervisor, c Command, text string) *script {
	output, stdout, outErr := os.Pipe()
	stdin, input, inErr := os.Pipe()
	if err := errors.Join(outErr, inErr, output.SetReadDeadline(time.Now().Add(time.Minute))); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		output.Close()
		input.Close()
	})
	c.Args = []string{"sh", "-c", text}
	c.Stdin = stdin
	c.Stdout = stdout
	c.Stderr = io.Discard
	r := &script{t: t, output: bufio.NewReader(output), input: input, result: make(chan error, 1)}
	go func() {
		defer stdin.Close()
		defer stdout.Close()
		r.result <- s.Run(ctx, &c)
	}()
	return r
}

func (r *script) line() string {
	r.t.Helper()
	line, err := r.output.ReadString('\n')
	if err != nil {
		r.t.Fatalf("reading a line: %v", err)
	}
	return strings.TrimSpace(line)
}

// wantEnd waits until all processes have exited, and checks their remaining output and the result.
func (r *script) wantEnd(output string, want error) {
	r.t.Helper()
	rest, err := io.ReadAll(r.output)
	if err != nil {
		r.t.Fatalf("processes remain: %v", err)
	}
	if got := <-r.result; string(rest) != output || fmt.Sprint(got) != fmt.Sprint(want) {
		r.t.Errorf("got %q and %v, want %q and %v", rest, got, output, want)
	}
}

// isLeft reports whether a process exists. Unless the guard adopts orphans, a zombie does not count, because
// init reaps it at any time.
func isLeft(pid int) bool {
	isZombie := slices.ContainsFunc(listProcesses(), func(p process) bool { return p.id == pid && p.zombie })
	return syscall.Kill(pid, 0) == nil && (guardIsSubreaper || !isZombie)
}

func needLinux(t *testing.T) {
	if _, err := exec.LookPath("setsid"); err != nil || !guardIsSubreaper {
		t.Skip("needs Linux and setsid")
	}
}

func TestDirectoryAndEnvironment(t *testing.T) {
	s := newSupervisor(t)
	link := filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(t.TempDir(), link); err != nil {
		t.Fatal(err)
	}
	c := Command{Dir: link, Env: []string{"HOME=/other"}}
	startScript(t.Context(), t, s, c, `echo $PWD $HOME ${ZYRE_JOB:+marked}`).wantEnd(link+" /other marked\n", nil)
}

func TestCancellationTerminatesAllProcesses(t *testing.T) {
	s := newSupervisor(t)
	ctx, cancel := context.WithCancelCause(t.Context())
	r := startScript(ctx, t, s, Command{}, `trap 'echo cleanup; exit' TERM; sh -c 'echo started; exec sleep 600' & wait`)
	r.line()
	cancel(io.ErrUnexpectedEOF)
	r.wantEnd("cleanup\n", io.ErrUnexpectedEOF)
	startScript(ctx, t, s, Command{}, `echo started`).wantEnd("", io.ErrUnexpectedEOF)
}

func TestStopKillsAfterTheGracePeriod(t *testing.T) {
	long.Only(t)
	s := newSupervisor(t)
	r := startScript(t.Context(), t, s, Command{}, `trap '' TERM; echo started; sleep 600`)
	r.line()
	began := time.Now()
	if s.Running() != 1 || s.Stop() != 1 {
		t.Error("the command is not counted")
	}
	r.wantEnd("", ErrStopped)
	if time.Since(began) < 3*time.Second || s.Running() != 0 {
		t.Errorf("killed after %v; %d running", time.Since(began), s.Running())
	}
	if len(s.guards.idle) != 0 {
		t.Error("a guard that was told to exit is kept for reuse")
	}
	startScript(t.Context(), t, s, Command{}, `echo started`).wantEnd("", ErrStopped)
}

func TestSignalsAreForwarded(t *testing.T) {
	s := newSupervisor(t)
	signals := make(chan os.Signal, 1)
	r := startScript(t.Context(), t, s, Command{Signals: signals}, `echo started; kill -STOP $$; read line`)
	r.line()
	signals <- syscall.SIGHUP
	r.wantEnd("", &FailedError{Code: 129, Signal: "SIGHUP"})
	signals <- syscall.SIGTERM // before the command has started
	startScript(t.Context(), t, s, Command{Signals: signals}, `read line`).wantEnd("", &FailedError{Code: 143, Signal: "SIGTERM"})
}

func TestAnOutputErrorStopsTheCommand(t *testing.T) {
	s := newSupervisor(t)
	err := s.Run(t.Context(), &Command{
		Args: []string{"sh", "-c", "echo a; exec sleep 600"}, Stdin: strings.NewReader(""), Stderr: io.Discard,
		Stdout: WriterFunc(func([]byte) error { return io.ErrClosedPipe }),
	})
	if err != io.ErrClosedPipe {
		t.Errorf("got %v", err)
	}
}

func TestLeftoversAreStopped(t *testing.T) {
	long.Only(t)
	s := newSupervisor(t)
	if output, _, err := run(s, "unread", "sh", "-c", `exec 3<&0; sleep 600 <&3 & echo done`); output != "done\n" || err != nil {
		t.Errorf("with a leftover that holds the pipes: %q, %v", output, err)
	}
	if long.Wanted() { // This one lasts for the whole grace period.
		startScript(t.Context(), t, s, Command{}, `trap '' TERM; sleep 600 &`).wantEnd("", nil)
	}
}

func TestADaemonRunsUntilClose(t *testing.T) {
	long.Only(t)
	needLinux(t)
	s := newSupervisor(t)
	// The daemon replies after the leftover that stays in the process group has been stopped.
	r := startScript(t.Context(), t, s, Command{Dir: t.TempDir()}, `exec 3<&0
		mkfifo detached trapped
		setsid sh -c 'echo > detached; read line <&3; echo alive; exec sleep 600' &
		read line < detached
		(trap 'echo stopped; exit' TERM; sleep 600 & echo > trapped; wait) &
		read line < trapped`)
	r.line()
	fmt.Fprintln(r.input)
	if got := r.line(); got != "alive" {
		t.Errorf("got %q", got)
	}
	s.Close()
	r.wantEnd("", nil)
}

func TestALeaseLeavesNoProcesses(t *testing.T) {
	long.Only(t)
	s := newSupervisor(t)
	until := func() time.Duration { return clock.SinceBoot() + time.Hour }
	r := startScript(t.Context(), t, s, Command{Until: until}, `sleep 600 & echo $!`)
	pid, _ := strconv.Atoi(r.line())
	if err := <-r.result; err != nil || isLeft(pid) {
		t.Errorf("Run returned %v, or the leftover is alive", err)
	}
}

func TestTheGuardEnforcesTheDeadline(t *testing.T) {
	s := newSupervisor(t)
	var until atomic.Int64
	c := Command{Until: func() time.Duration { return time.Duration(until.Load()) }}
	until.Store(int64(clock.SinceBoot()))
	startScript(t.Context(), t, s, c, `echo started`).wantEnd("", ErrOverdue)
	until.Store(int64(clock.SinceBoot() + time.Hour))
	r := startScript(t.Context(), t, s, c, `trap '' TERM; echo started; sleep 600`)
	r.line()
	until.Store(int64(clock.SinceBoot()))
	r.wantEnd("", ErrOverdue)
	startScript(t.Context(), t, s, Command{}, `echo next`).wantEnd("next\n", nil)
}

func TestGuardsAreReusedAndReplaced(t *testing.T) {
	s := newSupervisor(t)
	first, _, _ := run(s, "", "sh", "-c", "echo $PPID")
	if _, _, err := run(s, "", "no-such-command"); !errors.Is(err, exec.ErrNotFound) || s.Running() != 0 {
		t.Errorf("an unknown command: %v; %d running", err, s.Running())
	}
	if second, _, _ := run(s, "", "sh", "-c", "echo $PPID"); first != second {
		t.Errorf("guard %s was replaced by %s", first, second)
	}
	dead := s.guards.idle[0]
	dead.process.Process.Kill()
	<-dead.responses // waits for its exit
	r := startScript(t.Context(), t, s, Command{}, UntilReported()+`sleep 600 & echo $PPID; wait`)
	pid, _ := strconv.Atoi(r.line())
	if pid <= 0 || pid == dead.process.Process.Pid {
		t.Fatalf("the new guard is %d", pid)
	}
	syscall.Kill(pid, syscall.SIGKILL)
	r.wantEnd("", ErrGuardDied)
}

func TestAGuardReportsSIGTERM(t *testing.T) {
	s := newSupervisor(t)
	reports := make(chan bool, 1)
	s.OnSIGTERM(func() { reports <- true })
	wantReport := func(guard, when string) {
		t.Helper()
		pid, _ := strconv.Atoi(strings.TrimSpace(guard))
		if pid <= 0 || syscall.Kill(pid, syscall.SIGTERM) != nil {
			t.Fatalf("guard %q does not exist %s", guard, when)
		}
		select {
		case <-reports:
		case <-time.After(time.Minute):
			t.Fatalf("no report %s", when)
		}
	}
	r := startScript(t.Context(), t, s, Command{NoDaemons: true}, `echo $PPID; read line; { while kill -0 $$; do :; done; } &`)
	guard := r.line()
	s.guards.witness.close() // as if it had been signaled
	wantReport(guard, "while its command runs")
	r.input.Close()
	r.wantEnd("", nil)
	wantReport(guard, "after the command's last process has exited")
	if next, _, err := run(s, "", "sh", "-c", "echo $PPID"); strings.TrimSpace(next) != guard || err != nil {
		t.Errorf("guard %s was replaced by %s: %v", guard, next, err)
	}
}

func TestSIGTERMForAGuardMarksOnlyItsCurrentCommand(t *testing.T) {
	s := newSupervisor(t)
	report, reported := io.Pipe()
	s.OnSIGTERM(func() { reported.Close() })
	s.guards.witness = startWitness()
	s.guards.witness.close() // as if it had been signaled
	first := &Command{Script: "kill $PPID; cat", Stdin: report, Stdout: io.Discard, Stderr: io.Discard}
	next := &Command{Script: ":", Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard}
	err := errors.Join(s.Run(t.Context(), first), s.Run(t.Context(), next))
	if err != nil || !first.Signaled || next.Signaled {
		t.Errorf("the first is signaled: %t; the next: %t; %v", first.Signaled, next.Signaled, err)
	}
	if first.WasInterrupted(t.Context(), nil) {
		t.Error("the command was interrupted, although zyre keeps running")
	}
}

func TestSIGTERMForOnlyTheGuardIsNotAShutdown(t *testing.T) {
	s := newSupervisor(t)
	s.OnSIGTERM(func() { t.Error("a shutdown was reported") })
	c := &Command{Script: "kill $PPID; sleep 0.1", Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard}
	if err := s.Run(t.Context(), c); err != nil || c.Signaled {
		t.Errorf("it is signaled: %t; %v", c.Signaled, err)
	}
	s.Close()
	<-s.guards.witness.exited
}

func TestIdleGuardsAreLimited(t *testing.T) {
	s := newSupervisor(t)
	var last *guardProcess
	for range 9 {
		var err error
		if last, err = s.guards.startGuard(nil); err != nil {
			t.Fatal(err)
		}
		s.guards.keep(last)
	}
	if len(s.guards.idle) != 8 || last.process.ProcessState == nil {
		t.Fatalf("%d idle guards", len(s.guards.idle))
	}
	first := s.guards.idle[0]
	if s.Close(); first.process.ProcessState == nil {
		t.Error("a guard outlives the supervisor")
	}
}

func TestAStartErrorIsReported(t *testing.T) {
	s := newSupervisor(t)
	err := s.Run(t.Context(), &Command{Args: []string{"sh"}, Dir: os.DevNull, Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard})
	if !errors.Is(err, syscall.ENOTDIR) {
		t.Errorf("got %v", err)
	}
}

func TestAFilterMayFinishItsInput(t *testing.T) {
	long.Only(t)
	needLinux(t)
	s := newSupervisor(t)
	// The filter leaves its input unread for longer than other leftovers may live.
	script := `cd "$0"; mkfifo written ready
		{ echo data; echo > written; } | { read line < written; echo > ready; sleep 2; exec cat; } &
		read line < ready`
	if output, _, err := run(s, "", "sh", "-c", script, t.TempDir()); output != "data\n" || err != nil {
		t.Errorf("got %q, %v", output, err)
	}
}

func TestOnlyACommandUnderALeaseDoesNotLeadItsGroup(t *testing.T) {
	s := newSupervisor(t)
	for _, until := range []func() time.Duration{nil, func() time.Duration { return clock.SinceBoot() + time.Hour }} {
		r := startScript(t.Context(), t, s, Command{Until: until}, `echo $$; read line`)
		pid, _ := strconv.Atoi(r.line())
		if group, err := unix.Getpgid(pid); err != nil || (group == pid) != (until == nil) {
			t.Errorf("lease: %v; process %d is in group %d: %v", until != nil, pid, group, err)
		}
		fmt.Fprintln(r.input)
		r.wantEnd("", nil)
	}
}

func TestSIGTERMIsSentExactlyOnce(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, forwarded := range []syscall.Signal{syscall.SIGHUP, syscall.SIGTERM} {
		t.Run(forwarded.String(), func(t *testing.T) {
			s := newSupervisor(t)
			signals := make(chan os.Signal)
			r := startScript(t.Context(), t, s, Command{Signals: signals},
				`trap '' HUP TERM; sleep 600 & trap 'echo HUP' HUP; trap 'echo TERM' TERM; echo started; wait; wait; wait; wait`)
			r.line()
			signals <- forwarded
			first := r.line()
			s.Stop()
			r.wantEnd(map[string]string{"HUP": "TERM\n", "TERM": ""}[first], ErrStopped)
		})
	}
}

func TestTheGuardStopsACommandThatIsNotRenewed(t *testing.T) {
	long.Only(t)
	s := newSupervisor(t)
	deadline := clock.SinceBoot() + 2*time.Second
	var calls atomic.Int32
	until := func() time.Duration {
		if calls.Add(1) == 2 { // The first renewal hangs, as if zyre were frozen.
			<-t.Context().Done()
		}
		return deadline
	}
	startScript(t.Context(), t, s, Command{Until: until}, `read line`).wantEnd("", ErrOverdue)
}
