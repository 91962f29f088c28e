package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// A Shutdown stops a command in the order that loses no acknowledged message:
//
//  1. The command finishes the work that needs its node, while its receivers keep running.
//  2. The node is closed. Until then it acknowledges every message that it queues, so nothing else
//     stops it from accepting.
//  3. The receivers deliver what is left in the node's queues.
//  4. The destinations are flushed.
//  5. The errors report what a stuck destination has prevented: see [Undelivered].
//
// The zero value is ready for Begin. Receive and OnFlush are safe for concurrent use.
type Shutdown struct {
	stopWork  context.CancelFunc
	receivers sync.WaitGroup

	mu           sync.Mutex
	hasReceivers bool
	flushes      []func() error
	err          error
}

// Begin returns the context for the command's work, which ends with ctx or when a receiver returns.
func (s *Shutdown) Begin(ctx context.Context) context.Context {
	ctx, s.stopWork = context.WithCancel(ctx)
	return ctx
}

// Receive runs receiver on a goroutine. It must ignore the command's context, and take messages from the
// node or a subscription until that returns zyre.ErrClosed. Returning earlier stops the command.
func (s *Shutdown) Receive(receiver func() error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasReceivers = true
	s.receivers.Go(func() {
		err := receiver()
		s.stopWork()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.err = errors.Join(s.err, err)
	})
}

// ReceiveEvents adds a receiver that calls see for each event, and flushes out after each batch. see can
// return console.ErrStop. A failed write does not end the receiver: the stream stops the command, and
// counts the remaining lines.
func (s *Shutdown) ReceiveEvents(node *zyre.Node, out *console.Printer, see func(*zyre.Event) error) {
	s.Receive(func() error {
		buf := make([]zyre.Event, 64)
		for {
			n, err := node.RecvBatch(context.Background(), buf)
			for i := 0; i < n && err == nil; i++ {
				out.Track(&buf[i])
				err = see(&buf[i])
				hooks.Of(node).NoteProgress()
			}
			clear(buf[:n])  // frees the frames
			_ = out.Flush() // The stream reports a failure.
			if errors.Is(err, zyre.ErrClosed) || errors.Is(err, console.ErrStop) {
				return nil
			}
			if err != nil {
				return err
			}
		}
	})
}

// HasReceivers reports whether Receive was called.
func (s *Shutdown) HasReceivers() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hasReceivers
}

// OnFlush registers a function that Finish calls once all receivers have returned.
func (s *Shutdown) OnFlush(flush func() error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.flushes = append(s.flushes, flush)
}

// Finish performs the steps that follow the command's work, starting with closeNode, and returns all errors.
func (s *Shutdown) Finish(closeNode func() error) error {
	s.stopWork()
	err := closeNode()
	s.receivers.Wait()
	err = errors.Join(s.err, err)
	for _, flush := range s.flushes {
		err = errors.Join(err, flush())
	}
	return err
}

// Undelivered returns the error for acknowledged messages that did not reach their destination, or nil if count is 0.
func Undelivered(count int, reason string) error {
	if count == 0 {
		return nil
	}
	return fmt.Errorf("could not deliver %s: %s", console.Count(count, "message"), reason)
}

// progressPoll is how often UntilStalled checks for progress.
const progressPoll = 50 * time.Millisecond

// UntilStalled returns a context for flushing a destination, which is canceled once progress has not grown for
// timeout. Like the streams, it counts polls, so that a suspended process does not blame the destination.
func UntilStalled(timeout time.Duration, progress func() int64) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	best := progress()
	go func() {
		defer cancel()
		for quiet := time.Duration(0); quiet < timeout && clock.Sleep(ctx, progressPoll) == nil; {
			quiet += progressPoll
			if now := progress(); now > best {
				best = now
				quiet = 0
			}
		}
	}()
	return ctx, cancel
}
