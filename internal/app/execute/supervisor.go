package execute

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/clock/bootclock"
)

// graceTime is how long a command may take to end after SIGTERM.
const graceTime = 3 * time.Second

// Supervisor runs commands. None of their processes outlives it, or this program.
type Supervisor struct {
	roots    roots
	stopping context.Context // ends with ErrStopped
	stopAll  context.CancelCauseFunc
	work     sync.WaitGroup // counts the trees that are not empty

	mu      sync.Mutex
	running int // commands; guarded by mu
}

// NewSupervisor returns a supervisor, which must be closed.
func NewSupervisor() *Supervisor {
	s := &Supervisor{}
	s.stopping, s.stopAll = context.WithCancelCause(context.Background())
	return s
}

// Close stops all commands and what earlier ones have left, and waits until all that has ended.
func (s *Supervisor) Close() {
	s.Stop()
	s.work.Wait()
	s.roots.close()
}

// Stop begins to stop all commands, and refuses new ones. It returns the number of the former.
func (s *Supervisor) Stop() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopAll(ErrStopped)
	return s.running
}

// Running returns the number of commands that run.
func (s *Supervisor) Running() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.running
}

// Run runs a command until its process exits. If ctx ends first, Run stops the command and all
// its descendants, and returns the cause.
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
		return err
	}
	stopRenewing := renew(t, c.Until)
	defer stopRenewing()
	settled := make(chan struct{})
	copied := streams.copy(settled, cancel)
	stopped := await(ctx, t, c.Signals, t.exited)
	if stopped == nil {
		stopped = awaitFilters(ctx, t, c, streams.input)
	}
	switch {
	case stopped != nil:
		stop(t, c)
	case c.Until != nil:
		stopLeftovers(ctx, t, c)
	}
	close(settled)
	s.leave()
	outputErr := copied()
	go s.watchLeftovers(t, outputErr != nil)
	return cmp.Or(stopped, outputErr, t.result)
}

// enter counts a command, and reports whether it may begin.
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
	defer streams.closeTheirs()
	t, err := s.roots.start(c, streams.theirs)
	if err != nil {
		streams.closeOurs()
		return nil, nil, err
	}
	return t, streams, nil
}

// await passes on signals until done is closed. It returns the cause if ctx ends first.
func await(ctx context.Context, t *tree, signals <-chan os.Signal, done <-chan struct{}) error {
	for !isClosed(done) {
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

// emptyWithin waits until no process of a tree is left, for at most d and until ctx ends.
func emptyWithin(ctx context.Context, t *tree, c *Command, d time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	return await(ctx, t, c.Signals, t.empty) == nil
}

// stop ends a tree, and returns when none of its processes is left.
func stop(t *tree, c *Command) {
	grace := graceTime
	if c.Until != nil {
		grace = min(grace, c.Until()-killBefore-bootclock.Now())
	}
	t.ask()
	if !emptyWithin(context.Background(), t, c, grace) {
		t.signal(os.Kill)
		say("killed processes of the command that did not end at SIGTERM")
	}
	<-t.empty
}

// say tells the user what has happened to a command's processes.
func say(format string, args ...any) { fmt.Fprintf(os.Stderr, "zyre: "+format+"\n", args...) }

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// closedWithin waits until c is closed, for at most d and until ctx ends.
func closedWithin(ctx context.Context, c <-chan struct{}, d time.Duration) bool {
	select {
	case <-c:
		return true
	case <-ctx.Done():
	case <-time.After(d):
	}
	return false
}
