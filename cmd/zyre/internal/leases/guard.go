package leases

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/execute"
	"github.com/zyremesh/go-zyre/lease"
)

// Before the time that Term.Until returns, the command gets SIGTERM and SIGKILL.
const (
	askBefore  = 900 * time.Millisecond
	killBefore = 400 * time.Millisecond
)

// renewEvery is how often the guard learns the end of the term.
const renewEvery = 200 * time.Millisecond

// killedBySignal is the exit code of a guard that a signal has ended.
const killedBySignal = -1

// runGuarded runs a command under a guard: a second process, in one process group with the
// command. Each of the two ends the group in time, even if the other is frozen. If one
// dies, the other ends the group at once. runGuarded returns the command's exit code.
func runGuarded(ctx context.Context, term *lease.Term, cmd *cobra.Command, args []string) (int, error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	guard := exec.Command(self, append([]string{"lease", "guard", "--"}, args...)...)
	guard.Env = append(os.Environ(), fmt.Sprintf("ZYRE_LEASE_EPOCH=%d", term.Epoch()))
	guard.Stdout, guard.Stderr = cmd.OutOrStdout(), cmd.ErrOrStderr()
	execute.OwnGroup(guard)
	until, err := guard.StdinPipe()
	if err != nil {
		return 0, err
	}
	if err = tell(until, term); err == nil {
		err = guard.Start()
	}
	if err != nil {
		return 0, err
	}
	ended := make(chan error, 1)
	go func() { ended <- guard.Wait() }()
	tick := time.NewTicker(renewEvery)
	defer tick.Stop()
	stop, lost := ctx.Done(), term.Context().Done()
	for {
		select {
		case err := <-ended:
			execute.Kill(guard.Process) // what the command has left running
			var exit *exec.ExitError
			if errors.As(err, &exit) {
				return exit.ExitCode(), nil
			}
			return 0, err
		case <-tick.C:
			_ = tell(until, term) // it has ended: see above
		case <-stop: // the term lasts until the process group is empty
			stop = nil
			_ = execute.Ask(guard.Process)
		case <-lost:
			lost = nil
			_ = execute.Ask(guard.Process)
			time.AfterFunc(term.Until()-killBefore-lease.Clock(), func() { execute.Kill(guard.Process) })
		}
	}
}

func tell(w io.Writer, term *lease.Term) error {
	_, err := fmt.Fprintln(w, int64(term.Until()))
	return err
}

// newGuard returns the command that runGuarded starts.
func newGuard() *cobra.Command {
	return &cobra.Command{
		Use:    "guard -- COMMAND...",
		Hidden: true,
		Args:   cli.Wants(1, -1, "COMMAND..."),
		RunE: func(cmd *cobra.Command, args []string) error {
			// These signals are the command's. It would inherit signal.Ignore, so they are caught.
			signal.Notify(make(chan os.Signal, 1), syscall.SIGTERM, os.Interrupt)
			untils := make(chan time.Duration)
			go readTimes(cmd.InOrStdin(), untils)
			until, ok := <-untils
			if !ok {
				return errors.New("lease guard is started by lease hold")
			}
			c := exec.Command(args[0], args[1:]...)
			c.Stdout, c.Stderr = cmd.OutOrStdout(), cmd.ErrOrStderr()
			execute.DieWithParent(c)
			if err := c.Start(); err != nil {
				return err
			}
			ended := make(chan error, 1)
			go func() { ended <- c.Wait() }()
			return watch(c, until, untils, ended)
		},
	}
}

// watch ends the group when the term is over, or when "lease hold" has died.
func watch(c *exec.Cmd, until time.Duration, untils chan time.Duration, ended chan error) error {
	tick := time.NewTicker(renewEvery / 4) // timers stand still while the computer sleeps
	defer tick.Stop()
	asked := false
	for {
		select {
		case err := <-ended:
			var exit *exec.ExitError
			if errors.As(err, &exit) {
				return &cli.ExitError{Code: exit.ExitCode()}
			}
			return err
		case next, ok := <-untils:
			if !ok {
				execute.KillOwnGroup()
				return c.Process.Kill()
			}
			until = next
		case <-tick.C:
			switch left := until - lease.Clock(); {
			case left < killBefore:
				execute.KillOwnGroup()
				return c.Process.Kill()
			case left < askBefore && !asked:
				asked = true
				_ = execute.AskOwnGroup() // it may have ended
			}
		}
	}
}

func readTimes(r io.Reader, untils chan<- time.Duration) {
	defer close(untils)
	for lines := bufio.NewScanner(r); lines.Scan(); {
		ns, err := strconv.ParseInt(lines.Text(), 10, 64)
		if err != nil {
			return
		}
		untils <- time.Duration(ns)
	}
}
