package execute

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
)

// Drain is the end of a zyre command that runs commands for its peers.
type Drain struct {
	cmd   *cobra.Command
	limit time.Duration // zero for none
	again context.Context
}

// AddFlag adds --drain to cmd.
func (d *Drain) AddFlag(cmd *cobra.Command) {
	d.cmd = cmd
	cli.DurationVar(cmd.Flags(), &d.limit, "drain", 0, "at the end, stop commands that still run after this\n`time` (default: never)")
}

// Prepare checks the flag, and keeps the second signal from ending the process.
func (d *Drain) Prepare() error {
	if d.limit < 0 {
		return console.Usagef("--drain %v: must not be negative", d.limit)
	}
	lifecycle.CatchUrgentSignals(d.cmd.Context())
	d.again = lifecycle.SecondSignal(d.cmd.Context())
	return nil
}

// Finish calls closeService, which must refuse new work and wait for that which runs. At the
// second signal or after --drain, it stops the commands of s, and then returns an error.
func (d *Drain) Finish(s *Supervisor, closeService func(context.Context) error) error {
	closing, giveUp := context.WithCancel(context.Background())
	defer giveUp()
	var err error
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		err = closeService(closing)
	}()
	patience, cancel := lifecycle.ForAtMost(d.again, d.limit)
	defer cancel()
	select {
	case <-lifecycle.EchoesOver(d.cmd.Context()):
		if !isClosed(closed) && patience.Err() == nil {
			d.sayWaiting(s.Running())
		}
	case <-closed:
	case <-patience.Done():
	}
	select {
	case <-closed:
		return err
	case <-patience.Done():
	}
	stopped := s.Stop()
	// The peers are told that their commands were stopped, unless that takes too long.
	closedWithin(closing, closed, graceTime+lifecycle.CloseTimeout)
	giveUp()
	<-closed
	switch {
	case stopped > 0 && d.again.Err() == nil:
		return fmt.Errorf("stopped %s after --drain %v", console.Count(stopped, "command"), d.limit)
	case stopped > 0:
		return fmt.Errorf("stopped %s because of a signal", console.Count(stopped, "command"))
	case err != nil:
		return fmt.Errorf("not all answers have left: %w", err)
	}
	return nil
}

func (d *Drain) sayWaiting(running int) {
	limit := ""
	if d.limit > 0 {
		limit = fmt.Sprintf(" up to %v", d.limit)
	}
	if running == 0 {
		d.cmd.PrintErrf("zyre: waiting%s for the last answers to leave; another Ctrl-C or SIGTERM gives up\n", limit)
		return
	}
	d.cmd.PrintErrf("zyre: waiting%s for %s to end; another Ctrl-C or SIGTERM stops the work\n", limit, console.Count(running, "command"))
}
