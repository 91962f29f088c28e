package execute

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"os"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// gracePeriod is the time between SIGTERM and SIGKILL.
const gracePeriod = 3 * time.Second

// killTimeout is how long a farm's command waits for its processes after SIGKILL.
const killTimeout = 10 * time.Second

// Supervisor runs commands. None of their processes outlives the supervisor or this program.
type Supervisor struct {
	guards   guardPool
	stopping context.Context // canceled by Stop, with the cause ErrStopped
	stopAll  context.CancelCauseFunc
	work     sync.WaitGroup // one for each tree that still has processes

	mu      sync.Mutex
	running int // commands; guarded by mu
}

// NewSupervisor returns a supervisor, which must be closed.
func NewSupervisor() *Supervisor {
	s := &Supervisor{}
	s.stopping, s.stopAll = context.WithCancelCause(context.Background())
	return s
}

// OnSIGTERM makes the supervisor call f whenever one of its guards receives a SIGTERM that was sent to all
// processes, as when a machine shuts down. f must not block. Call OnSIGTERM before Run. It has no effect on Windows.
func (s *Supervisor) OnSIGTERM(f func()) { s.guards.onSIGTERM = f }

// Close stops all commands and any background processes of earlier ones, and waits until they have
// exited.
func (s *Supervisor) Close() {
	s.Stop()
	s.work.Wait()
	s.guards.close()
}

// Stop starts terminating all commands and rejects new ones. It returns how many were running.
func (s *Supervisor) Stop() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopAll(ErrStopped)
	return s.running
}

// Running returns the number of running commands.
func (s *Supervisor) Running() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.running
}

// Run runs a command until its process exits, and then stops its background processes (leftovers.go).
// If ctx is canceled first, Run stops the command and all its descendants, and returns
// context.Cause(ctx).
func (s *Supervisor) Run(ctx context.Context, c *Command) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if !s.enter() {
		return ErrStopped
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(s.stopping, func() { cancel(ErrStopped) })()
	t, streams, err := s.start(c)
	if err != nil {
		s.leave()
		s.work.Done()
		return &StartError{err}
	}
	stopRenewing := renew(t, c.Until)
	defer stopRenewing()
	settled := make(chan struct{})
	copied := streams.copy(settled, cancel)
	stopped := await(ctx, t, c.Signals, t.exited)
	if stopped == nil {
		c.Signaled = t.signaled
		if c.OnExit != nil {
			c.OnExit()
		}
		handOver(t, c)
		stopped = awaitFilters(ctx, t, c, streams.input)
	}
	switch {
	case stopped != nil:
		stop(t, c)
	case c.Until != nil || c.NoDaemons:
		stopLeftovers(ctx, t, c)
	case c.Adopt != nil:
		emptyWithin(ctx, t, c, lingerTime) // This collects the output of a server that fails to start.
	default:
		stopAttached(ctx, t, c)
	}
	close(settled)
	s.leave()
	outputErr := copied()
	go s.watchDaemons(t, streams, outputErr != nil)
	if stopped != nil {
		return stopped // The command may not have exited, and then has no result.
	}
	return cmp.Or(outputErr, t.result)
}

// enter counts a new command, unless the supervisor is stopping.
func (s *Supervisor) enter() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopping.Err() != nil {
		return false
	}
	s.running++
	s.work.Add(1)
	return true
}

func (s *Supervisor) leave() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running--
}

func (s *Supervisor) start(c *Command) (*tree, *streams, error) {
	streams, err := openStreams(c)
	if err != nil {
		return nil, nil, err
	}
	defer streams.closeChildEnds()
	t, err := s.guards.start(c, streams.child)
	if err != nil {
		streams.closeParentEnds()
		return nil, nil, err
	}
	return t, streams, nil
}

// await forwards signals until done is closed. It returns the cause if ctx is canceled first.
func await(ctx context.Context, t *tree, signals <-chan os.Signal, done <-chan struct{}) error {
	for !clock.IsClosed(done) {
		select {
		case <-done:
		case <-ctx.Done():
			return context.Cause(ctx)
		case sig := <-signals:
			t.signal(sig)
		}
	}
	return nil
}

// emptyWithin reports whether all processes of a tree exit within d, and before ctx is canceled.
func emptyWithin(ctx context.Context, t *tree, c *Command, d time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	return await(ctx, t, c.Signals, t.empty) == nil
}

// stop sends SIGTERM and, after the grace period, SIGKILL. It returns when the tree is empty. A process
// that cannot be killed must not hold a farm's slot forever, so for such commands the wait is limited.
func stop(t *tree, c *Command) {
	grace := gracePeriod
	if c.Until != nil {
		grace = min(grace, c.Until()-killBefore-clock.SinceBoot())
	}
	t.terminate()
	if !emptyWithin(context.Background(), t, c, grace) {
		t.signal(os.Kill)
		c.warn(killedWarning)
	}
	if mayGiveUp := c.NoDaemons || c.Adopt != nil; !mayGiveUp {
		<-t.empty
	} else if !lifecycle.ClosedWithin(context.Background(), t.empty, killTimeout) {
		c.warn(stuckWarning)
	}
}

// warn tells the user what happened to a command's processes. The default logger writes to the
// standard error that package lifecycle owns, so this never delays stopping them.
func warn(format string, args ...any) { fmt.Fprintf(log.Writer(), "zyre: "+format+"\n", args...) }
