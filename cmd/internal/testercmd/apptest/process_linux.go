package apptest

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// A process is one run of the program, the workload or the check, including its descendants.
type process struct {
	pid        int                // the command's process ID, or 0 if it could not start
	supervisor int                // process ID
	shutdown   shutdown           // begins when the tester sends SIGTERM
	failed     atomic.Bool        // a failure has been reported
	killed     atomic.Bool        // the tester has sent SIGKILL
	status     syscall.WaitStatus // how the command exited; set before exited is closed
	exited     chan struct{}      // closed when the command has exited
	reaped     chan struct{}      // closed when all its descendants have exited too
	drained    chan struct{}      // closed at the end of the output
	stopping   chan struct{}      // nil until host.stop is called, and closed when its work is done
}

// start starts a command under a supervisor. It calls onLine for each line of standard output and
// error, and onExit when the command or an orphaned descendant terminates.
func (h *host) start(command []string, onLine func(line []byte), onExit func(*process, exit)) (*process, error) {
	var request, stderr bytes.Buffer
	env := (&exec.Cmd{Env: h.env}).Environ() // removes overridden variables
	if err := gob.NewEncoder(&request).Encode(startRequest{command, env, h.unprivileged}); err != nil {
		return nil, err
	}
	output, outputWriter, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer outputWriter.Close()
	p := &process{exited: make(chan struct{}), reaped: make(chan struct{}), drained: make(chan struct{})}
	p.shutdown.output, _ = output.Stat() // Without it, all output counts as redirected.
	go func() {
		defer close(p.drained)
		defer output.Close()
		readLines(output, func(line []byte) {
			p.shutdown.onLine(line)
			onLine(line)
		})
	}()
	cmd := h.Command(context.Background(), sandboxExecutable, supervisorName)
	cmd.Dir = h.dir
	cmd.Stdin = &request
	cmd.Stderr = &stderr
	cmd.ExtraFiles = []*os.File{outputWriter}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	replies := gob.NewDecoder(stdout)
	if err := replies.Decode(&p.pid); err != nil {
		err = errors.Join(err, cmd.Wait())
		return nil, fmt.Errorf("the supervisor failed: %w: %s", err, bytes.TrimSpace(stderr.Bytes()))
	}
	p.supervisor = cmd.Process.Pid
	h.current = p
	go p.watch(cmd, replies, onExit)
	return p, nil
}

// watch passes the reports of a supervisor to onExit until it exits.
func (p *process) watch(supervisor *exec.Cmd, replies *gob.Decoder, onExit func(*process, exit)) {
	defer close(p.reaped)
	commandExited := false
	handle := func(e exit) {
		if !e.Orphan && !commandExited {
			commandExited = true
			p.status = e.Status
			close(p.exited)
		}
		onExit(p, e)
	}
	for {
		var e exit
		if replies.Decode(&e) != nil {
			break
		}
		handle(e)
	}
	if supervisor.Wait() != nil {
		// Crashes would now go unnoticed, so this counts as a failure of the command.
		handle(exit{Status: supervisor.ProcessState.Sys().(syscall.WaitStatus)})
	}
}

// isRunningAs reports whether the command is still running, and has this process ID.
func (p *process) isRunningAs(pid int) bool {
	return pid == p.pid && !clock.IsClosed(p.exited)
}

// wasKilled reports whether the tester killed the command, which must have exited.
func (p *process) wasKilled() bool { return p.killed.Load() && p.status.Signal() == syscall.SIGKILL }

// isFailure reports whether an exit that the tester did not cause fails the test. Healthy programs
// abandon helper processes and stop their own daemons, so the rules for orphans are more lenient.
func (e exit) isFailure() bool {
	if !e.Orphan {
		return e.Status != 0
	}
	switch e.Status.Signal() {
	case syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP:
		return false
	}
	isFailedDaemon := e.Detached && e.Status != 0
	return e.hasCrashSignal() || isFailedDaemon
}

func (e exit) String() string {
	text := "ended with " + describeStatus(e.Status)
	if e.Orphan {
		return "background process " + usertext.Line(e.Name) + " " + text
	}
	return text
}

func describeStatus(status syscall.WaitStatus) string {
	if status.Signaled() {
		return "signal " + unix.SignalName(status.Signal())
	}
	return fmt.Sprintf("exit code %d", status.ExitStatus())
}
