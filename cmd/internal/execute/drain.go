package execute

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// Drain gracefully shuts down a program that runs commands for its peers, by letting running commands
// finish.
type Drain struct {
	Limit time.Duration // how long running commands may continue; zero for no limit

	first  context.Context // canceled by the first signal
	second context.Context // canceled by the second signal
	stderr io.Writer
}

// Prepare keeps the second signal from terminating the process. ctx is the
// context of the command. Finish reports to stderr what it is waiting for.
func (d *Drain) Prepare(ctx context.Context, stderr io.Writer) {
	lifecycle.CatchUrgentSignals(ctx)
	d.first = ctx
	d.second = lifecycle.SecondSignal(ctx)
	d.stderr = stderr
}

// Finish calls closeService, which must reject new work and wait for running work. On the second
// signal or after Limit, Finish stops the commands of s and returns an error.
func (d *Drain) Finish(s *Supervisor, closeService func(context.Context) error) error {
	closing, giveUp := context.WithCancel(context.Background())
	defer giveUp()
	var err error
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		err = closeService(closing)
	}()
	draining, cancel := lifecycle.WithOptionalTimeout(d.second, d.Limit)
	defer cancel()
	select {
	case <-lifecycle.SignalGapOver(d.first):
		if !clock.IsClosed(closed) && draining.Err() == nil {
			d.reportWaiting(s.Running())
		}
	case <-closed:
	case <-draining.Done():
	}
	select {
	case <-closed:
		return err
	case <-draining.Done():
	}
	stopped := s.Stop()
	// Allow some time to tell the callers that their commands were stopped.
	lifecycle.ClosedWithin(closing, closed, gracePeriod+lifecycle.CloseTimeout)
	giveUp()
	<-closed
	switch {
	case stopped > 0 && d.second.Err() == nil:
		return fmt.Errorf("stopped %s after --drain %v expired", console.Count(stopped, "command"), d.Limit)
	case stopped > 0:
		return fmt.Errorf("stopped %s because of a signal", console.Count(stopped, "command"))
	case err != nil:
		return fmt.Errorf("not all answers were sent: %w", err)
	}
	return nil
}

func (d *Drain) reportWaiting(running int) {
	limit := ""
	if d.Limit > 0 {
		limit = fmt.Sprintf(" up to %v", d.Limit)
	}
	if running == 0 {
		fmt.Fprintf(d.stderr, "zyre: waiting%s for the last answers to be sent; another Ctrl-C or SIGTERM stops waiting\n", limit)
		return
	}
	fmt.Fprintf(d.stderr, "zyre: waiting%s for %s to finish; another Ctrl-C or SIGTERM stops the work\n", limit, console.Count(running, "command"))
}
