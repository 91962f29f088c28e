//go:build long && unix

package farm

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A stoppable is a worker in its own process, which runs each job as a shell script.
type stoppable struct {
	*testing.T
	dir, port string
	zyre      *exec.Cmd
	output    *clitest.Output

	job, guard int // process IDs
}

// pause is the part of a script that reports its processes, and waits for release. It does nothing on other workers.
const pause = `[ -z "$PIPES" ] || sh -c 'echo $* >"$PIPES/said"; exec cat "$PIPES/told"' - $$ $PPID`

func startStoppable(t *testing.T, flags ...string) *stoppable {
	s := &stoppable{T: t, dir: t.TempDir(), port: clitest.Port(t), output: clitest.NewOutput()}
	check.NoError(t, syscall.Mkfifo(s.path("said"), 0o600))
	check.NoError(t, syscall.Mkfifo(s.path("told"), 0o600))
	args := clitest.OnLoopback(s.port, append([]string{"serve", "test", "--name=first"}, flags...)...)
	s.zyre = exec.Command(check.Must(os.Executable()), append(args, "--", "sh")...)
	s.zyre.Env = append(os.Environ(), clitest.AsProgram+"=1", "PIPES="+s.dir, "WORKER=first")
	s.zyre.Stdout = s.output
	s.zyre.Stderr = s.output
	check.NoError(t, s.zyre.Start())
	t.Cleanup(func() {
		s.zyre.Process.Kill()
		s.zyre.Wait()
	})
	s.want("offers test")
	return s
}

func (s *stoppable) path(name string) string { return filepath.Join(s.dir, name) }

func (s *stoppable) want(text string) {
	s.Helper()
	if !s.output.Await(text) {
		s.Fatalf("the worker has not printed %q:\n%s", text, s.output)
	}
}

// call starts a caller, and waits until its script has reached pause.
func (s *stoppable) call(script string, flags ...string) *clitest.Command {
	caller := clitest.Start(s.T, strings.NewReader(script), clitest.OnLoopback(s.port, append([]string{"call", "test", "--wait=1m"}, flags...)...)...)
	said := check.Must(os.OpenFile(s.path("said"), os.O_RDWR, 0)) // Unlike opening it only for reading, this does not block.
	defer said.Close()
	said.SetReadDeadline(time.Now().Add(clitest.Timeout))
	check.Must(fmt.Fscanln(said, &s.job, &s.guard))
	return caller
}

// addSpare starts a second worker.
func (s *stoppable) addSpare(flags ...string) {
	args := clitest.OnLoopback(s.port, append([]string{"serve", "test", "--name=spare"}, flags...)...)
	clitest.Start(s.T, nil, append(args, "--", "sh")...).Want("offers test")
}

func (s *stoppable) terminate() { check.NoError(s.T, s.zyre.Process.Signal(syscall.SIGTERM)) }

// drain stops the worker as its documentation advises, and then lets the job finish.
func (s *stoppable) drain() {
	s.terminate()
	s.want("for 1 command to finish")
	check.NoError(s.T, os.WriteFile(s.path("told"), nil, 0o600))
}

// signalAll signals all processes. If the job comes first, the worker has seen it end before the others follow.
func (s *stoppable) signalAll(sig syscall.Signal, isJobFirst bool) {
	if !isJobFirst {
		hosttest.SignalChildren(s.T, s.zyre.Process.Pid, sig)
		s.zyre.Process.Signal(sig)
	}
	began := time.Now()
	syscall.Kill(-s.job, sig)
	if isJobFirst {
		s.want("job 1 from")
		hosttest.SignalChildren(s.T, s.zyre.Process.Pid, sig)
		s.zyre.Process.Signal(sig)
		if time.Since(began) >= lifecycle.SignalGap {
			s.Skip("this machine is too busy to send the signals in time")
		}
	}
}

// drainByExecutable signals the processes that have the executable of zyre, as start-stop-daemon --exec does.
func (s *stoppable) drainByExecutable() {
	check.NoError(s.T, syscall.Kill(s.guard, syscall.SIGTERM))
	s.drain()
}

var waysToStop = []struct {
	name      string
	flags     []string
	stop      func(*stoppable)
	isInDoubt bool
}{
	{"SIGTERM to zyre", nil, (*stoppable).drain, false},
	{"SIGTERM to zyre and its guard", nil, (*stoppable).drainByExecutable, false},
	{"SIGTERM to all, zyre first", nil, func(s *stoppable) { s.signalAll(syscall.SIGTERM, false) }, true},
	{"SIGTERM to all, the job first", nil, func(s *stoppable) { s.signalAll(syscall.SIGTERM, true) }, true},
	{"SIGKILL to zyre", nil, func(s *stoppable) { s.zyre.Process.Kill() }, true},
	{"SIGKILL to all, the job first", nil, func(s *stoppable) { s.signalAll(syscall.SIGKILL, true) }, true},
	{"the end of --drain", []string{"--drain=1ms"}, (*stoppable).terminate, true},
}

var kindsOfJobs = []struct {
	name, trap string
	exit       int
}{
	{"passes", ":", 0},
	{"fails", ":", 1},
	{"fails, and exits with 0 from a trap", "trap 'exit 0' TERM", 1},
	{"passes, and exits with 1 from a trap", "trap 'exit 1' TERM", 0},
}

// flood is more output than a worker can buffer, so whatever precedes it has reached the caller.
const flood = "dd if=/dev/zero bs=65536 count=32 2>/dev/null | tr '\\0' ."

func TestEachWayToStopAWorker(t *testing.T) {
	t.Parallel()
	for _, way := range waysToStop {
		for _, kind := range kindsOfJobs {
			for _, isIdempotent := range []bool{false, true} {
				t.Run(fmt.Sprintf("%s/%s/idempotent=%t", way.name, kind.name, isIdempotent), func(t *testing.T) {
					t.Parallel()
					s := startStoppable(t, way.flags...)
					steps := []string{kind.trap, "echo output on ${WORKER-spare}", pause, fmt.Sprint("exit ", kind.exit)}
					if strings.HasPrefix(way.name, "SIGKILL") {
						steps = slices.Insert(steps, 2, flood)
					}
					caller := s.call(strings.Join(steps, "; "), "--each", "--junit", s.path("junit"), "--joblog", s.path("log"),
						fmt.Sprint("--idempotent=", isIdempotent))
					want := map[int]Verdict{0: OK, 1: Failed}[kind.exit]
					if way.isInDoubt && isIdempotent {
						s.addSpare()
					} else if way.isInDoubt {
						want = InDoubt
					}
					way.stop(s)
					s.wantResult(caller, want, way.isInDoubt)
				})
			}
		}
	}
}

// wantResult checks the verdict of the only job, and that the output of its first attempt is in both reports.
func (s *stoppable) wantResult(caller *clitest.Command, want Verdict, wasInDoubt bool) {
	code := caller.Exit()
	printed := caller.Stdout.String()
	junit := string(check.Must(os.ReadFile(s.path("junit"))))
	log := string(check.Must(os.ReadFile(s.path("log"))))
	if (code == cli.ExitOK) != (want == OK) || !strings.HasSuffix(log, "\t"+string(want)+"\n") || strings.Contains(log, flakyPrefix) {
		s.Errorf("exit code %d, want a job that is %s:\n%s%s", code, want, log, caller.Stderr)
	}
	check.Equal(s.T, "the output is printed", strings.Contains(printed, "output on first"), true)
	check.Equal(s.T, "the summary mentions a retry", strings.Contains(caller.Stderr.String(), "; 1 job retried"), wasInDoubt && want != InDoubt)
	check.Equal(s.T, "the output is in JUnit", strings.Contains(junit, "output on first"), true)
	check.Equal(s.T, "JUnit has an attempt in doubt", strings.Contains(junit, `type="in doubt"`), wasInDoubt)
	check.Equal(s.T, "JUnit has no problem", strings.Contains(junit, `failures="0" errors="0"`), want == OK)
}

func TestAPlainCallWithATrapDoesNotSucceedInAShutdown(t *testing.T) {
	t.Parallel()
	s := startStoppable(t)
	caller := s.call("trap 'exit 0' TERM; "+pause, "-")
	s.terminate()
	hosttest.SignalChildren(s.T, s.zyre.Process.Pid, syscall.SIGTERM)
	s.want("for 1 command to finish")
	syscall.Kill(-s.job, syscall.SIGTERM)
	clitest.WantEnd(t, caller, caller.Exit(), cli.ExitFailure, "a shutdown signaled it")
}

func TestAShutdownDoesNotFailARunThroughItsTeardown(t *testing.T) {
	t.Parallel()
	for _, way := range waysToStop {
		t.Run(way.name, func(t *testing.T) {
			t.Parallel()
			workspace := func() []string { return []string{"--allow-setup", "--workspace", t.TempDir()} }
			s := startStoppable(t, append(workspace(), way.flags...)...)
			caller := s.call(pause, "--each", "--idempotent", "--with", t.TempDir(), "--setup=true", `--teardown=[ -z "$PIPES" ]`)
			want := cli.ExitFailure // Nothing excuses the teardown of a worker that drains.
			if way.isInDoubt {
				s.addSpare(workspace()...)
				want = cli.ExitOK
			}
			way.stop(s)
			clitest.WantEnd(t, caller, caller.Exit(), want, "--teardown", "1 ok")
		})
	}
}

func TestTheTestsOfAnAttemptInDoubtStayInTheReport(t *testing.T) {
	t.Parallel()
	s := startStoppable(t, "--workspace", t.TempDir())
	const failing = `[ -z "$PIPES" ] || echo '<failure message="2 is not 3"/>'`
	script := `{ echo '<testsuite><testcase name="sums">'; ` + failing + `; echo '</testcase></testsuite>'; } > r.xml; ` + pause
	caller := s.call(script, "--each", "--idempotent", "--with", t.TempDir(), "--junit", s.path("junit"), "--junit-from=r.xml")
	s.addSpare("--workspace", t.TempDir())
	s.signalAll(syscall.SIGTERM, false)
	clitest.WantEnd(t, caller, caller.Exit(), cli.ExitOK, "1 ok")
	if junit := string(check.Must(os.ReadFile(s.path("junit")))); !strings.Contains(junit, "2 is not 3") {
		t.Errorf("the failed test is missing:\n%s", junit)
	}
}
