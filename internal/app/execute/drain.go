package execute

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
)

// Drain shuts down a program that runs commands for its peers: it lets running commands finish.
type Drain struct {
	Limit time.Duration // how long running commands may continue; zero for no limit

	first  context.Context // ends with the first signal
	second context.Context // ends with the second signal
	stderr io.Writer
}

// Prepare validates Limit, and keeps the second signal from terminating the process. ctx is the
// context of the command. Finish reports to stderr what it is waiting for.
func (d *Drain) Prepare(ctx context.Context, stderr io.Writer) error {
	if d.Limit < 0 {
		return console.Usagef("--drain %v: must not be negative", d.Limit)
	}
	lifecycle.CatchUrgentSignals(ctx)
	d.first = ctx
	d.second = lifecycle.SecondSignal(ctx)
	d.stderr = stderr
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
	patience, cancel := lifecycle.ForAtMost(d.second, d.Limit)
	defer cancel()
	select {
	case <-lifecycle.EchoesOver(d.first):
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
	case stopped > 0 && d.second.Err() == nil:
		return fmt.Errorf("stopped %s after --drain %v", console.Count(stopped, "command"), d.Limit)
	case stopped > 0:
		return fmt.Errorf("stopped %s because of a signal", console.Count(stopped, "command"))
	case err != nil:
		return fmt.Errorf("not all answers have left: %w", err)
	}
	return nil
}

func (d *Drain) sayWaiting(running int) {
	limit := ""
	if d.Limit > 0 {
		limit = fmt.Sprintf(" up to %v", d.Limit)
	}
	if running == 0 {
		fmt.Fprintf(d.stderr, "zyre: waiting%s for the last answers to leave; another Ctrl-C or SIGTERM gives up\n", limit)
		return
	}
	fmt.Fprintf(d.stderr, "zyre: waiting%s for %s to end; another Ctrl-C or SIGTERM stops the work\n", limit, console.Count(running, "command"))
}
