// Package clitest runs commands of zyre in tests.
package clitest

import (
	"context"
	"io"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// AsProgram is an environment variable that makes the test binary behave as zyre itself,
// for commands that start this program again. With the value Mute it exits at once.
const (
	AsProgram = "ZYRE_TEST_AS_PROGRAM"
	Mute      = "mute"
)

// DefaultRoster is the environment variable that sets the default roster directory in tests.
const DefaultRoster = "ZYRE_TEST_DEFAULT_ROSTER"

// DefaultChatState is the environment variable that sets the default chat directory in tests.
const DefaultChatState = "ZYRE_TEST_DEFAULT_CHAT_STATE"

// newTestRoot returns the root command of the program under test.
var newTestRoot func() *cobra.Command

// Program registers newRoot as the program under test. If AsProgram is set, it also runs the command
// line, and returns true and the code with which TestMain must exit.
func Program(newRoot func() *cobra.Command) (code int, ran bool) {
	newTestRoot = newRoot
	cli.DefaultRoster = func() string { return os.Getenv(DefaultRoster) }
	cli.DefaultChatState = func() string { return os.Getenv(DefaultChatState) }
	cli.MayUseDesktop = false
	switch os.Getenv(AsProgram) {
	case "":
		return 0, false
	case Mute:
		return 0, true
	}
	return cli.Main(newRoot()), true
}

// Main is the TestMain of a package with commands. It calls Program, and then hosttest.Main unless the
// process is that program. Parallel tests overlap, as in long.Overlap.
func Main(m *testing.M, newRoot func() *cobra.Command, ignored ...goleak.Option) {
	if code, ran := Program(newRoot); ran {
		os.Exit(code)
	}
	long.Overlap()
	hosttest.Main(m, ignored...)
}

// IgnoreProbe makes goleak ignore SWIM probes, which cannot be canceled once started.
func IgnoreProbe() goleak.Option {
	return goleak.IgnoreAnyFunction("github.com/hashicorp/memberlist.(*Memberlist).probeNode")
}

// Root returns a constructor of a root that has these commands.
func Root(commands ...func() *cobra.Command) func() *cobra.Command {
	return func() *cobra.Command {
		root := &cobra.Command{Use: "zyre"}
		for _, newCommand := range commands {
			root.AddCommand(newCommand())
		}
		return root
	}
}

// Run executes a command line in this process and returns its exit code.
func Run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	return cli.Run(ctx, newTestRoot(), args, stdin, stdout, stderr)
}

// Timeout limits every wait in a test.
const Timeout = 2 * time.Minute

// Context returns a context for commands, which is canceled when the test ends.
func Context(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	t.Cleanup(cancel)
	return ctx
}

// Port returns a value for --port that nobody else uses.
func Port(t testing.TB) string {
	t.Helper()
	return strconv.Itoa(hosttest.FreePort(t))
}

// OnLoopback appends the flags of a private mesh.
func OnLoopback(port string, args ...string) []string {
	return append(args, "--interface", "lo", "--port", port)
}

// Command is a started command.
type Command struct {
	t      *testing.T
	stdin  io.Reader
	Stdout *Output
	Stderr *Output
	stop   context.CancelFunc
	code   chan int
}

// Start runs a command in the background. It is interrupted when the test
// ends, if it has not ended before.
func Start(t *testing.T, stdin io.Reader, args ...string) *Command {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	r := &Command{t: t, stdin: stdin, Stdout: NewOutput(), Stderr: NewOutput(), stop: cancel, code: make(chan int, 1)}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		r.code <- Run(ctx, args, stdin, r.Stdout, r.Stderr)
	}()
	t.Cleanup(func() {
		cancel()
		<-ended
	})
	return r
}

// Exit waits for the command to exit, and returns its exit code.
func (r *Command) Exit() int {
	r.t.Helper()
	select {
	case code := <-r.code:
		return code
	case <-time.After(Timeout + lifecycle.CloseTimeout):
		r.t.Fatalf("the command did not end\nstdout:\n%s\nstderr:\n%s", r.Stdout, r.Stderr)
		return -1
	}
}

// Interrupt does what SIGINT does, and returns the exit code.
func (r *Command) Interrupt() int {
	r.t.Helper()
	r.stop()
	return r.Exit()
}

// Want waits until the command has printed s.
func (r *Command) Want(s string) {
	r.t.Helper()
	if !r.Stdout.Await(s) {
		r.t.Fatalf("%q was not printed\nstdout:\n%s\nstderr:\n%s", s, r.Stdout, r.Stderr)
	}
}

// Execute runs a command to completion.
func Execute(t *testing.T, stdin string, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	r := Start(t, strings.NewReader(stdin), args...)
	code = r.Exit()
	return code, r.Stdout.String(), r.Stderr.String()
}
