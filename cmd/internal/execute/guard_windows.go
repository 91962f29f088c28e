package execute

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/windows"
)

// Any executable that imports this package can act as its own guard. The guard runs before main, so it
// skips the setup of the command line.
func init() {
	if len(os.Args) != 2 || os.Args[0] != guardName {
		return
	}
	handle, err := strconv.ParseUint(os.Args[1], 10, 64)
	if err != nil {
		syscall.Exit(1)
	}
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGTERM)
	awaitDeadline(os.Stdin)
	jobObject(handle).kill(codeOverdue)
	syscall.Exit(0)
}

// awaitDeadline reads renewed deadlines. It returns when the deadline passes or zyre exits.
func awaitDeadline(zyre io.Reader) {
	deadlines := make(chan time.Duration)
	go func() {
		defer close(deadlines)
		for {
			var until time.Duration
			if _, err := fmt.Fscanln(zyre, &until); err != nil {
				return
			}
			deadlines <- until
		}
	}()
	for d := (deadline{}); !d.mustKill(); {
		select {
		case until, ok := <-deadlines:
			if !ok {
				return
			}
			d = newDeadline(until)
		case <-time.After(clockPollInterval):
		}
	}
}

// A guard is a process that stops a command under a lease in time, even if zyre is frozen.
type guard struct {
	process   *exec.Cmd
	deadlines io.WriteCloser
}

func startGuard(job jobObject, until time.Duration) (*guard, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	handle := windows.Handle(job)
	if err := windows.SetHandleInformation(handle, windows.HANDLE_FLAG_INHERIT, windows.HANDLE_FLAG_INHERIT); err != nil {
		return nil, err
	}
	g := &guard{process: exec.Command(self, strconv.FormatUint(uint64(job), 10))}
	g.process.Args[0] = guardName
	g.process.SysProcAttr = &syscall.SysProcAttr{
		CreationFlags:              windows.CREATE_NEW_PROCESS_GROUP,
		AdditionalInheritedHandles: []syscall.Handle{syscall.Handle(job)},
	}
	g.deadlines, err = g.process.StdinPipe()
	if err != nil {
		return nil, err
	}
	g.sendDeadline(until)
	err = g.process.Start()
	if err = errors.Join(err, windows.SetHandleInformation(handle, windows.HANDLE_FLAG_INHERIT, 0)); err != nil {
		_ = g.deadlines.Close() // This ends a guard that has started.
		return nil, fmt.Errorf("starting the helper process that supervises the command: %w", err)
	}
	return g, nil
}

func (g *guard) sendDeadline(until time.Duration) {
	_, _ = fmt.Fprintln(g.deadlines, int64(until)) // Without a guard, zyre still enforces the deadline.
}

func (g *guard) shutDown() {
	_ = g.process.Process.Kill() // It may have exited.
	_ = g.process.Wait()
}
