package execute

import (
	"context"
	"os"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// Leftovers are the processes that still run when a command has exited.
const (
	// lingerTime is how long leftovers may take to exit or to detach.
	lingerTime = time.Second
	// filterTimeout limits the wait for a filter, and filterPollInterval is how often it is checked.
	filterTimeout      = time.Minute
	filterPollInterval = 200 * time.Millisecond
	// groupPollInterval is how often a process group is checked for members.
	groupPollInterval = 20 * time.Millisecond
	// probeSignal has no effect, but fails if no process would receive it.
	probeSignal syscall.Signal = 0
)

const (
	leftoversWarning = "stopping processes that the command left in the background"
	killedWarning    = "sent SIGKILL to the command's remaining processes, which did not exit after SIGTERM"
	stuckWarning     = "some of the command's processes are still running after SIGKILL: they may belong to another user, as with sudo"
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

// stopLeftovers stops all leftovers, including daemons, and waits for them.
func stopLeftovers(ctx context.Context, t *tree, c *Command) {
	if !emptyWithin(ctx, t, c, lingerTime) {
		c.warn(leftoversWarning)
		stop(t, c)
	}
}

// stopAttached stops the leftovers that are still in the command's process group, and waits for them, so
// that the next command can use their ports and files.
func stopAttached(ctx context.Context, t *tree, c *Command) {
	if groupEndsWithin(ctx, t, lingerTime) || !t.signalAttached(syscall.SIGTERM) {
		return
	}
	c.warn(leftoversWarning)
	if groupEndsWithin(context.Background(), t, gracePeriod) {
		return
	}
	t.signalAttached(syscall.SIGKILL)
	c.warn(killedWarning)
	lifecycle.ClosedWithin(context.Background(), t.empty, lingerTime) // Daemons may remain.
}

// groupEndsWithin reports whether the command's process group is empty within d, and before ctx is
// canceled.
func groupEndsWithin(ctx context.Context, t *tree, d time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	for t.signalAttached(probeSignal) {
		if ctx.Err() != nil {
			return false
		}
		if lifecycle.ClosedWithin(ctx, t.empty, groupPollInterval) {
			break
		}
	}
	return true
}

// A Background is the leftovers of a command with Command.Adopt. They run until Stop is called, or the
// supervisor stops. Their output is discarded.
type Background struct{ tree *tree }

// handOver passes the leftovers of a command that has just exited to Command.Adopt.
func handOver(t *tree, c *Command) {
	if c.Adopt != nil && !lifecycle.ClosedWithin(context.Background(), t.empty, groupPollInterval) {
		c.Adopt(&Background{tree: t})
	}
}

// Gone returns a channel that is closed when all the processes have exited.
func (b *Background) Gone() <-chan struct{} { return b.tree.empty }

// Stop stops the processes that do not exit on their own within a second, and waits for them. If there
// are any, it passes warnings to warn.
func (b *Background) Stop(warn func(text string)) {
	stopLeftovers(context.Background(), b.tree, &Command{NoDaemons: true, Warn: warn})
}

// watchDaemons lets the remaining processes of a finished command run until the supervisor stops.
func (s *Supervisor) watchDaemons(t *tree, streams *streams, stopNow bool) {
	defer s.work.Done()
	defer streams.closeParentEnds()
	if clock.IsClosed(t.empty) {
		return
	}
	streams.discardOutput()
	if !stopNow {
		_ = await(s.stopping, t, nil, t.empty) // The next line handles what remains.
	}
	stop(t, &Command{})
}
