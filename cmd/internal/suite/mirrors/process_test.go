//go:build long && unix

package mirrors

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A process is a running command.
type process struct {
	*exec.Cmd
	started time.Time
	ended   chan struct{}
	ready   chan struct{} // closed by its first line on standard output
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
	cmd := exec.Command(cmp.Or(*program, check.Must(os.Executable())), args...)
	p := &process{cmd, time.Now(), make(chan struct{}), make(chan struct{})}
	p.Dir = w.home
	p.Env = append(append(os.Environ(), hosttest.HomeEnv(w.home)...), clitest.AsProgram+"=1", "TMPDIR="+w.home)
	p.Stdout = transcriber{&w.steps, args[0], sync.OnceFunc(func() { close(p.ready) })}
	p.Stderr = transcriber{&w.steps, args[0], func() {}}
	if w.prepare != nil {
		w.prepare(cmd)
	} else if *slowRule != "" {
		slowDown(cmd, *slowRule)
	}
	check.NoError(w.t, p.Start())
	go func() {
		defer close(p.ended)
		_ = p.Wait() // The exit code is in ProcessState.
	}()
	w.t.Cleanup(p.kill)
	return p
}

// kill sends SIGKILL, and waits for the process to exit.
func (p *process) kill() {
	_ = p.Process.Kill() // It may have exited.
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
		w.t.Fatalf("hangs: zyre %s", p.Args[1])
	}
}
