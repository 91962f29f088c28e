//go:build long && unix

package mirrors

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A process is a running command.
type process struct {
	name     string // the first argument
	stop     func() // sends SIGKILL, or does the same in a simulation
	exitCode int    // set before ended is closed
	started  time.Time
	ended    chan struct{}
	ready    chan struct{} // closed by its first line on standard output
}

// A transcriber adds the output of a process to the steps.
type transcriber struct {
	steps *hosttest.Buffer
	name  string
	wrote func()
}

func (t transcriber) Write(b []byte) (int, error) {
	for line := range strings.Lines(string(b)) {
		fmt.Fprintf(t.steps, "    %s| %s\n", t.name, strings.TrimSuffix(line, "\n"))
	}
	t.wrote()
	return len(b), nil
}

func (w *world) start(args ...string) *process {
	w.logf("zyre %s", strings.Join(args, " "))
	p := &process{name: args[0], started: time.Now(), ended: make(chan struct{}), ready: make(chan struct{})}
	stdout := transcriber{&w.steps, args[0], sync.OnceFunc(func() { close(p.ready) })}
	stderr := transcriber{&w.steps, args[0], func() {}}
	if w.simulation != nil {
		w.simulation.start(p, args, stdout, stderr)
		return p
	}
	cmd := exec.Command(cmp.Or(*program, check.Must(os.Executable())), args...)
	cmd.Dir = w.home
	cmd.Env = append(append(os.Environ(), hosttest.HomeEnv(w.home)...), clitest.AsProgram+"=1", "TMPDIR="+w.home)
	cmd.Stdout, cmd.Stderr = stdout, stderr
	if w.prepare != nil {
		w.prepare(cmd)
	} else if *slowRule != "" {
		slowDown(cmd, flushes, *slowRule)
	}
	// If a command is killed while strace starts, strace stays behind, and keeps the output open. So kill the whole group.
	cmd.SysProcAttr = cmp.Or(cmd.SysProcAttr, &syscall.SysProcAttr{Setpgid: cmd.Args[0] == "strace"})
	check.NoError(w.t, cmd.Start())
	p.stop = func() {
		if cmd.SysProcAttr.Setpgid && !p.hasEnded() {
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		}
		_ = cmd.Process.Kill() // It may have exited.
	}
	go func() {
		defer close(p.ended)
		_ = cmd.Wait() // The exit code is in ProcessState.
		p.exitCode = cmd.ProcessState.ExitCode()
	}()
	w.t.Cleanup(p.kill)
	return p
}

// kill stops the process at once, and waits for it to exit.
func (p *process) kill() {
	p.stop()
	<-p.ended
}

func (p *process) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// await waits until a channel is closed, or the process has exited.
func (w *world) await(p *process, event <-chan struct{}) {
	select {
	case <-event:
	case <-p.ended:
	case <-time.After(*timeout):
		w.t.Fatalf("hangs: zyre %s", p.name)
	}
}
