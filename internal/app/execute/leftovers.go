package execute

import (
	"context"
	"os"
	"syscall"
	"time"
)

// Leftovers are the processes that still run when a command has exited.
const (
	// lateTime is how long leftovers may take to finish, or to detach themselves.
	lateTime = time.Second
	// filterTime bounds the wait for a filter, and filterLook is the time between two looks at it.
	filterTime = time.Minute
	filterLook = 200 * time.Millisecond
)

// awaitFilters waits while a leftover has unread input in a pipe. That is a filter, as in
// "exec > >(tee log)", and what it has to read is the end of the command's output. The command's
// own input does not count. awaitFilters returns the cause if ctx ends first.
func awaitFilters(ctx context.Context, t *tree, c *Command, input os.FileInfo) error {
	for range filterTime / filterLook {
		if emptyWithin(ctx, t, c, filterLook) || !t.hasUnreadPipe(input) {
			break
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	return nil
}

// stopLeftovers ends all that the job of a lease has left.
func stopLeftovers(ctx context.Context, t *tree, c *Command) {
	if !emptyWithin(ctx, t, c, lateTime) {
		sayLeftovers()
		stop(t, c)
	}
}

// watchLeftovers ends what any other command has left. Daemons, which have detached themselves,
// last as long as the supervisor.
func (s *Supervisor) watchLeftovers(t *tree, atOnce bool) {
	defer s.work.Done()
	none := &Command{}
	defer stop(t, none)
	if atOnce || emptyWithin(s.stopping, t, none, lateTime) || s.stopping.Err() != nil {
		return
	}
	if t.signalAttached(syscall.SIGTERM) {
		sayLeftovers()
		emptyWithin(context.Background(), t, none, graceTime)
		t.signalAttached(syscall.SIGKILL)
	}
	_ = await(s.stopping, t, nil, t.empty) // What is left then is stopped.
}

func sayLeftovers() { say("stopping processes that the command has left in the background") }
