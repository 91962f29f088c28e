// Package execute runs the commands that users give to zyre after "--".
//
// A [Supervisor] is the same on all systems. It works with a tree, which is a command's process
// and all that this has started. On Unix, the root of a tree is a guard: a second process of this
// program, which adopts orphans and kills the tree when zyre dies. On Windows, a tree is a Job
// Object.
package execute

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
)

// Command is a command to run. A stream that is an *os.File is given to it as it is. All three
// streams must be set.
type Command struct {
	Args   []string
	Dir    string   // absolute; if empty, our own working directory
	Env    []string // besides our own environment
	Stdin  io.Reader
	Stdout io.Writer // an error of it stops the command
	Stderr io.Writer

	// Until makes the command the job of a lease. It returns the time, by the boot clock, at
	// which all its processes must have ended. The job shares zyre's terminal, and leaves nothing
	// in the background.
	Until func() time.Duration
	// Signals are passed on to all processes of the command.
	Signals <-chan os.Signal
}

// environment returns all variables of the command.
func (c *Command) environment() []string {
	env := os.Environ()
	if c.Dir != "" {
		env = append(env, "PWD="+c.Dir)
	}
	return append(env, c.Env...)
}

// FailedError means that a command ended with an exit code other than 0.
type FailedError struct {
	Code   int    // 128 and its number if a signal has ended the command, as in a shell
	Signal string // the name of that signal
}

func (e *FailedError) Error() string {
	if e.Signal != "" {
		return fmt.Sprintf("the command ended with exit code %d (%s)", e.Code, e.Signal)
	}
	return fmt.Sprintf("the command ended with exit code %d", e.Code)
}

// IsFromOutside reports whether the command ended by a signal with which people and service
// managers stop programs.
func (e *FailedError) IsFromOutside() bool { return e.Signal == "SIGTERM" || e.Signal == "SIGKILL" }

var (
	// ErrStopped means that a command was stopped because zyre ends.
	ErrStopped = errors.New("the command was stopped, because zyre was told to end")
	// ErrOverdue means that a command was stopped because of Command.Until.
	ErrOverdue = errors.New("the command was stopped, because its time was up")
)

// Check returns an error if the arguments after "--" cannot be run.
func Check(args []string) error {
	if len(args) == 0 {
		return console.Usagef("want a command after --")
	}
	if _, err := exec.LookPath(args[0]); err != nil {
		return console.Usagef("command %q: %w", args[0], errors.Unwrap(err))
	}
	return nil
}
