// Package execute runs the commands that users pass to zyre after "--", and makes sure that none of
// their processes outlives zyre.
//
// A [Supervisor] is portable. It manages each command as a tree: the command's process and all its
// descendants. How a tree is contained depends on the system.
//
// On Unix, the command's parent is a guard, which is a second process of this same executable
// (guard_unix.go). It adopts orphans, and kills the tree when its socket to zyre closes, even if zyre
// was killed with SIGKILL. Guards are reused (guard_pool_unix.go). On Windows, a tree is a Job Object,
// which the system terminates when zyre exits.
//
// A command that runs under a lease also has a deadline, which zyre and a guard enforce independently
// (deadline.go).
package execute

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// exitBackoff is the interval at which processes are polled until they have exited.
var exitBackoff = backoff.Policy{First: time.Millisecond, Max: time.Second}

// Command describes a command to run. All three streams must be set. A stream that is a file (see
// console.FileOf) is passed to the command directly; any other is copied through a pipe.
type Command struct {
	Args   []string
	Script string   // if set, a line for the system's shell, which runs instead of Args
	Dir    string   // absolute; if empty, our own working directory
	Env    []string // added to our own environment
	Unset  []string // names of our own variables that the command does not inherit
	Stdin  io.Reader
	Stdout io.Writer // a write error stops the command
	Stderr io.Writer

	// Until, if set, runs the command under a lease. It returns the boot clock time by which all the
	// command's processes must have exited, and is polled for renewals. Such a command shares zyre's
	// terminal, and may not leave background processes.
	Until func() time.Duration
	// Signals are forwarded to all processes of the command.
	Signals <-chan os.Signal

	// NoDaemons makes Run also stop the processes that have left the command's process group, so that
	// none remains when it returns. If one cannot be killed, Run warns and returns after killTimeout.
	NoDaemons bool
	// Adopt, if set, receives the processes that outlive the command, and Run does not stop them. It is
	// called before Run returns, and only if there were any when the command exited.
	Adopt func(*Background)
	// OnExit, if set, is called by Run when the command has exited by itself, before its other processes are stopped.
	OnExit func()
	// Warn, if set, receives a copy of each warning about the command's processes.
	Warn func(text string)

	// Signaled is set by Run if all processes received SIGTERM before the command exited
	// (see Supervisor.OnSIGTERM). It stays false for a command that ignores that signal.
	Signaled bool
}

// WasInterrupted reports whether a shutdown has cut the command short, so that err, the result of Run, says nothing
// about its work. Even nil does not: a script's trap may exit with 0. stopping is canceled when zyre shuts down.
func (c *Command) WasInterrupted(stopping context.Context, err error) bool {
	if errors.Is(err, ErrStopped) {
		return true
	}
	// No guard can report SIGKILL. A shutdown signals processes in any order, so wait for zyre's own signal.
	return (c.Signaled || WasKilled(err)) && clock.Sleep(stopping, lifecycle.SignalGap) != nil
}

// warn reports what zyre does to the command's processes.
func (c *Command) warn(text string) {
	warn("%s", text)
	if c.Warn != nil {
		c.Warn(text)
	}
}

// environment returns all variables of the command.
func (c *Command) environment() []string {
	env := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(c.Unset, name)
	})
	if c.Dir != "" {
		env = append(env, "PWD="+c.Dir)
	}
	return append(env, c.Env...)
}

// StartError means that a command could not be started, so none of its code has run.
type StartError struct{ Err error }

func (e *StartError) Error() string { return e.Err.Error() }
func (e *StartError) Unwrap() error { return e.Err }

// FailedError means that a command exited with a nonzero code or was killed by a signal.
type FailedError struct {
	Code   int    // after a signal, 128 plus its number, as in a shell
	Signal string // the name of that signal
}

func (e *FailedError) Error() string {
	if e.Signal != "" {
		return fmt.Sprintf("the command ended with exit code %d (%s)", e.Code, e.Signal)
	}
	return fmt.Sprintf("the command ended with exit code %d", e.Code)
}

// The exit codes with which a shell reports SIGKILL and SIGTERM.
const (
	exitKilled     = 128 + 9
	exitTerminated = 128 + 15
)

// WasKilled reports whether err means that a command or its guard was ended by SIGTERM or SIGKILL, the
// signals that users and service managers send to stop a program. A script that traps the signal, or
// whose child gets it first, is not killed itself, but exits with the signal's code.
func WasKilled(err error) bool {
	if failed, ok := errors.AsType[*FailedError](err); ok {
		return failed.Code == exitTerminated || failed.Code == exitKilled
	}
	return errors.Is(err, ErrGuardDied)
}

var (
	// ErrStopped means that a command was stopped because zyre is shutting down.
	ErrStopped = errors.New("the command was stopped because zyre is shutting down")
	// ErrOverdue means that a command was stopped because of Command.Until.
	ErrOverdue = errors.New("the command was stopped because its deadline passed")
	// ErrGuardDied means that a command was stopped because its guard was killed.
	ErrGuardDied = errors.New("the command was stopped because its " + guardName + " process was killed")
)

// Check returns an error if the arguments after "--" cannot be run.
func Check(args []string) error {
	if len(args) == 0 {
		return console.Usagef("expected a command after --")
	}
	if _, err := LookPath(args[0]); err != nil {
		return console.Usagef("command %q: %w", args[0], errors.Unwrap(err))
	}
	return nil
}
