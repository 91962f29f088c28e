package zyre

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

const (
	// cancelGrace is how long the layers may take, together, after the context of Shutdown is
	// canceled. It covers the release of a lease, which waits up to 1.8 s for its voters. It is granted
	// a second time, so that one slow layer does not make all the others fail.
	cancelGrace = 2 * time.Second
	// abandonTimeout is how long Shutdown waits for a layer whose context has ended. Layers use that
	// time to notify peers and close files.
	abandonTimeout = time.Second
	// nextAbandonTimeout replaces abandonTimeout once a layer has been abandoned, so that several
	// layers that hang on the same cause do not add a second each.
	nextAbandonTimeout = 250 * time.Millisecond
	// logTimeout is how long a blocked Config.Logger may delay the closing of the layers.
	logTimeout = 250 * time.Millisecond
)

// OnShutdown registers f, which [Node.Shutdown] calls once before it closes the node. Functions run
// one at a time, in reverse order of registration. name identifies f in errors. f should return
// soon after its context ends.
//
// The layers of this module register themselves. Use OnShutdown for your own resources that depend
// on the node or its layers:
//
//	node.OnShutdown("HTTP server", server.Shutdown)
//
// A function that is registered after Mesh.Serve therefore runs while handlers are still running, and while all
// shared maps, letter boxes and leases are open. Register what the handlers use, such as a database, before that call.
//
// remove unregisters f. It may be called more than once, and does not wait for a running f.
// f is never called if it is registered after Shutdown has begun to close the node itself.
// A nil f is ignored.
func (n *Node) OnShutdown(name string, f func(context.Context) error) (remove func()) {
	if f == nil {
		return func() {}
	}
	layers := hooks.LayersOf(&n.nodeHooks)
	l := &hooks.Layer{Name: name, Close: f}
	layers.Add(l)
	return func() { layers.Remove(l) }
}

// Shutdown closes the node's layers in reverse order of creation, and then calls [Node.Close]. The
// layers include services, shared maps, letter boxes, leases, and the functions passed to
// [Node.OnShutdown]. Shutdown continues if a layer fails or panics. It returns all errors joined
// together, each labeled with the name of its layer.
//
// A node that offers services first announces that it is stopping, so that calls and letters prefer other
// instances. Each endpoint of a service is a layer. Shared maps, letter boxes and leases stay open until all
// endpoints have closed, whenever they were opened. Open anything else that handlers use before their endpoints.
//
// If the deadline of ctx passes during the call, the remaining layers abort their work. If the node drops
// messages because ctx has ended, the error matches both ctx.Err() and ErrUnconfirmed. An error that reports the
// deadline also includes its [context.Cause].
//
// If ctx is canceled, before or during the call, Shutdown still allows time for a clean exit. A deadline
// that has passed before the call counts as a cancellation. You can therefore defer Shutdown with the
// context that ends your program's work. The layers have two seconds in total to close. After that,
// Shutdown aborts the layer that is still closing, and gives the remaining layers another two seconds.
// Finally, the node delivers its queued messages, as Close does with a canceled context.
//
// If an aborted layer does not return within a second, Shutdown leaves it running, and reports it in
// the error.
//
// Shutdown may be called repeatedly, concurrently, and after Close. Every call waits until the
// shutdown is complete, and returns the same result. The context of any call can cut the shutdown
// short.
//
// A handler that is run by one of this module's layers cannot wait for the shutdown without
// deadlocking, and neither can a function passed to OnShutdown. When called from either, Shutdown
// returns nil immediately, and continues in the background.
func (n *Node) Shutdown(ctx context.Context) error {
	if n.mu.Reentered() {
		return ErrInCallback
	}
	s := &n.teardown
	inCallback := s.closers.Inside() || hooks.LayersOf(&n.nodeHooks).InCallback()
	given := ctx
	ctx = cancelIfExpired(ctx)
	first := false
	s.once.Do(func() {
		first = true
		s.hasBegun.Store(true)
		s.start(ctx, given, n)
	})
	if inCallback {
		go s.enforce(ctx, first)
		return nil
	}
	s.enforce(ctx, first)
	<-s.done
	return s.err
}

// isClosing implements hooks.Node.IsClosing.
func (n *Node) isClosing() bool {
	return n.teardown.hasBegun.Load() || n.life.closeCalled.Load()
}

// teardown is the state of Node.Shutdown.
type teardown struct {
	once         sync.Once
	hasBegun     atomic.Bool
	closers      goroutine.Callbacks                     // the goroutines that close layers
	abortCurrent atomic.Pointer[context.CancelCauseFunc] // aborts the layer that is being closed

	// Set by start.
	abortLayers context.CancelCauseFunc
	abortNode   context.CancelFunc
	done        chan struct{}
	err         error // set before done is closed

	delay string // describes what has used up the time, for the error of Close
}

// start closes the layers and the node in the background. ctx is the result of cancelIfExpired for given.
func (s *teardown) start(ctx, given context.Context, n *Node) {
	var layerCtx, nodeCtx context.Context
	layerCtx, s.abortLayers = context.WithCancelCause(context.WithoutCancel(ctx))
	nodeCtx, s.abortNode = context.WithCancel(ctx)
	s.done = make(chan struct{})
	layers := hooks.LayersOf(&n.nodeHooks)
	stopWatching := context.AfterFunc(ctx, func() { layers.Stopping(time.Now().Add(cancelGrace)) })
	go func() {
		defer close(s.done)
		defer stopWatching()
		defer s.abortNode()
		defer s.abortLayers(nil)
		deadline, hasDeadline := ctx.Deadline()
		layers.Stopping(deadline)
		if hasDeadline {
			var cancel context.CancelFunc
			layerCtx, cancel = context.WithDeadline(layerCtx, deadline)
			defer cancel()
		}
		s.err = s.closeLayers(layerCtx, n)
		if err := n.Close(nodeCtx); err != nil {
			if !errors.Is(err, ErrUnconfirmed) && s.delay == "" {
				s.delay = " before all peers had confirmed its exit"
			}
			s.err = errors.Join(s.err, fmt.Errorf("zyre: closing the node%s: %w", s.delay, err))
		}
		if errors.Is(s.err, context.Canceled) && errors.Is(given.Err(), context.DeadlineExceeded) {
			s.err = errtext.New(s.err.Error(), s.err, given.Err())
		}
		if errors.Is(layerCtx.Err(), context.DeadlineExceeded) {
			<-ctx.Done() // It has the same deadline, but its own timer.
		}
		isLate := errors.Is(given.Err(), context.DeadlineExceeded) && errors.Is(s.err, context.DeadlineExceeded)
		if cause := context.Cause(given); isLate && !errors.Is(s.err, cause) {
			s.err = errors.Join(s.err, fmt.Errorf("zyre: the context of Shutdown has ended: %w", cause))
		}
	}()
}

// enforce applies the context of one call of Shutdown. It returns when the shutdown is complete or
// has been aborted. first is true for the context that start received.
func (s *teardown) enforce(ctx context.Context, first bool) {
	select {
	case <-s.done:
		return
	case <-ctx.Done():
	}
	canceled := errors.Is(ctx.Err(), context.Canceled)
	if first && !canceled {
		return // The layers have the same deadline, and should see DeadlineExceeded.
	}
	s.abortNode()
	if !canceled {
		s.abortLayers(ctx.Err())
		return
	}
	s.awaitGrace()
	if abort := s.abortCurrent.Load(); abort != nil {
		(*abort)(errGraceOver)
	}
	s.awaitGrace()
	s.abortLayers(errGraceOver)
}

var errGraceOver = errtext.New("the grace period after the end of the context is over; pass a new context with a deadline to allow more time", context.Canceled)

func (s *teardown) awaitGrace() {
	select {
	case <-s.done:
	case <-time.After(cancelGrace):
	}
}

// closeLayers closes all layers, including those that are registered meanwhile.
func (s *teardown) closeLayers(ctx context.Context, n *Node) error {
	layers := hooks.LayersOf(&n.nodeHooks)
	timeout := abandonTimeout
	var errs []error
	logKeepsUp := true
	for l := layers.Top(); l != nil; l = layers.Top() {
		logKeepsUp = logKeepsUp && n.asyncLog.Wait(ctx, logTimeout) // This layer may be where the log goes.
		layerCtx, abort := context.WithCancelCause(ctx)
		s.abortCurrent.Store(&abort)
		result := make(chan error, 1)
		hadTime := ctx.Err() == nil
		go s.closeLayer(layerCtx, l, n, result)
		returned, err := awaitLayer(layerCtx, result, timeout)
		if hadTime && ctx.Err() != nil {
			name := l.Name
			if l.IsEndpoint { // Its Close also waits for the other endpoints, whose own errors identify the busy ones.
				name = "running handlers"
			}
			s.delay = " after " + name + " had used up the time"
		}
		if returned && l.Delay != "" {
			s.delay = " after waiting for " + l.Delay
		}
		if returned && errors.Is(err, context.Canceled) && context.Cause(layerCtx) == errGraceOver {
			err = fmt.Errorf("%w: %w", err, errGraceOver)
		}
		abort(nil)
		if !returned {
			timeout = nextAbandonTimeout
		}
		layers.Remove(l)
		if err != nil {
			// Shutdown is often deferred or called by a handler, and then nobody sees its result.
			n.Logger().Warn("layer did not close cleanly", "layer", l.Name, "error", fmt.Sprint(err))
			errs = append(errs, fmt.Errorf("zyre: closing %s: %w", l.Name, err))
		}
	}
	return errors.Join(errs...)
}

// closeLayer sends exactly one result, even if l panics or exits the goroutine.
func (s *teardown) closeLayer(ctx context.Context, l *hooks.Layer, n *Node, result chan<- error) {
	defer s.closers.Enter()()
	err := errors.New("it called runtime.Goexit")
	defer func() {
		if p := recover(); p != nil {
			n.Logger().Error("layer panicked while closing", "layer", l.Name, "panic", p, "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", p)
		}
		result <- err
	}()
	err = l.Close(ctx)
}

// awaitLayer waits for the result of a layer, but for no longer than timeout once ctx has ended.
func awaitLayer(ctx context.Context, result <-chan error, timeout time.Duration) (returned bool, err error) {
	select {
	case err := <-result:
		return true, err
	case <-ctx.Done():
	}
	select {
	case err := <-result:
		return true, err
	case <-time.After(timeout):
		return false, fmt.Errorf("still running %v after its context ended: %w", timeout, context.Cause(ctx))
	}
}
