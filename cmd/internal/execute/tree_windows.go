package execute

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/windows"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// guardPool holds no guards on Windows, where the system kills a tree when zyre exits.
type guardPool struct {
	onSIGTERM func() // never called
}

func (*guardPool) close() {}

// A tree is a command's process and all its descendants.
type tree struct {
	exited chan struct{} // closed when the command's own process has exited
	result error         // set before that
	empty  chan struct{} // closed when no process is left

	signaled bool // never set, because Windows has no SIGTERM

	guard *guard        // only for a command under a lease
	woken chan struct{} // has a value after the processes were killed

	mu  sync.Mutex
	job jobObject // guarded by mu; zero once it is closed
}

// start starts a command with these files.
func (*guardPool) start(c *Command, files [3]*os.File) (*tree, error) {
	job, err := newJobObject()
	if err != nil {
		return nil, fmt.Errorf("creating a Job Object for the command: %w", err)
	}
	t := &tree{exited: make(chan struct{}), empty: make(chan struct{}), woken: make(chan struct{}, 1), job: job}
	cmd := newProcess(c)
	cmd.Dir = c.Dir
	cmd.Env = c.environment()
	cmd.Stdin = files[0]
	cmd.Stdout = files[1]
	cmd.Stderr = files[2]
	// The process must be in the job before it can start another.
	cmd.SysProcAttr.CreationFlags = windows.CREATE_SUSPENDED
	if c.Until == nil {
		cmd.SysProcAttr.CreationFlags |= windows.CREATE_NEW_PROCESS_GROUP // Ctrl-C is for zyre alone.
	} else {
		t.guard, err = startGuard(job, c.Until())
	}
	if err == nil {
		err = job.start(cmd)
	}
	if err != nil {
		t.close()
		return nil, err
	}
	go t.follow(cmd)
	return t, nil
}

// newProcess returns a process with the command line of c, and a SysProcAttr that is not nil.
func newProcess(c *Command) *exec.Cmd {
	if c.Script == "" {
		cmd := exec.Command(c.Args[0], c.Args[1:]...)
		cmd.SysProcAttr = &syscall.SysProcAttr{}
		return cmd
	}
	// cmd.exe does not understand how Go quotes arguments. With /S, it only strips the outer quotes.
	cmd := exec.Command("cmd.exe")
	cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd.exe /D /S /C "` + c.Script + `"`}
	return cmd
}

// follow waits for the command, and then for its descendants.
func (t *tree) follow(cmd *exec.Cmd) {
	t.result = cmd.Wait()
	if exit, ok := errors.AsType[*exec.ExitError](t.result); ok {
		t.result = &FailedError{Code: exit.ExitCode()}
		if t.guard != nil && exit.ExitCode() == codeOverdue {
			t.result = ErrOverdue
		}
	}
	close(t.exited)
	for pause := exitBackoff.First; t.job.hasProcesses(); pause = exitBackoff.Next(pause) {
		select {
		case <-time.After(pause):
		case <-t.woken:
			pause = time.Millisecond
		}
	}
	t.close()
	close(t.empty)
}

func (t *tree) close() {
	if t.guard != nil {
		t.guard.shutDown()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.job.close()
	t.job = 0
}

// signal kills all processes immediately, because Windows has no SIGTERM. The exception is Ctrl-C,
// which they have already received from the console.
func (t *tree) signal(sig os.Signal) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if sig == os.Interrupt || t.job == 0 {
		return
	}
	t.job.kill(codeKilled)
	clock.Wake(t.woken)
}

// terminate kills all processes.
func (t *tree) terminate() { t.signal(os.Kill) }

// signalAttached does nothing, because Windows cannot distinguish daemons from other processes.
func (*tree) signalAttached(syscall.Signal) bool { return false }

// hasUnreadPipe reports false: the pipes of other processes cannot be seen.
func (*tree) hasUnreadPipe(os.FileInfo) bool { return false }

// extend sends a renewed deadline to the guard.
func (t *tree) extend(until time.Duration) { t.guard.sendDeadline(until) }
