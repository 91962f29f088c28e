package execute

import (
	"context"
	"os"
	"syscall"
	"time"
)

// Leftovers are the processes that still run when a command has exited.
const (
	// lingerTime is how long leftovers may take to exit or to detach.
	lingerTime = time.Second
	// filterTimeout limits the wait for a filter, and filterPollInterval is how often it is checked.
	filterTimeout      = time.Minute
	filterPollInterval = 200 * time.Millisecond
)

// awaitFilters waits while a leftover has unread data in its input pipe. Such a process is a filter,
// as in "exec > >(tee log)", and that data is the rest of the command's output. The command's own
// input pipe does not count. awaitFilters returns the cause if ctx is canceled first.
func awaitFilters(ctx context.Context, t *tree, c *Command, input os.FileInfo) error {
	for range filterTimeout / filterPollInterval {
		if emptyWithin(ctx, t, c, filterPollInterval) || !t.hasUnreadPipe(input) {
			break
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	return nil
}

// stopLeftovers stops all leftovers of a command that ran under a lease, because nothing may run after
// the lease is released.
func stopLeftovers(ctx context.Context, t *tree, c *Command) {
	if !emptyWithin(ctx, t, c, lingerTime) {
		warnLeftovers()
		stop(t, c)
	}
}

// watchLeftovers stops the leftovers of any other command. Daemons, which have left the command's
// process group, may run until the supervisor closes.
func (s *Supervisor) watchLeftovers(t *tree, immediately bool) {
	defer s.work.Done()
	none := &Command{}
	defer stop(t, none)
	if immediately || emptyWithin(s.stopping, t, none, lingerTime) || s.stopping.Err() != nil {
		return
	}
	if t.signalAttached(syscall.SIGTERM) {
		warnLeftovers()
		emptyWithin(context.Background(), t, none, gracePeriod)
		t.signalAttached(syscall.SIGKILL)
	}
	_ = await(s.stopping, t, nil, t.empty) // The deferred stop handles what remains.
}

func warnLeftovers() { warn("stopping processes that the command left in the background") }
