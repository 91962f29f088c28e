package letters

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// abortGrace is the grace period, after the context of Close has ended, for canceled handlers to
	// return. Pending writes then get the same period to finish.
	abortGrace = 250 * time.Millisecond
	// diskGrace is how long Close waits for an unresponsive disk after its context has ended.
	diskGrace = 3 * time.Second
)

// errInTransaction rejects a write that would deadlock on its caller's own transaction.
var errInTransaction = errors.New("the handler has called Delivery.Begin, which blocks other writes to the box until the handler returns: " +
	"call this before Begin")

var errUnfinished = errors.New("a handler is still running, or its response was not sent")

// Close stops sending and receiving. It waits for running handlers until ctx is done, and then
// cancels them. It also cancels them after 30 s, unless service.Options.Patient is set. While Close
// waits, those handlers can still use the box, but other callers get zyre.ErrClosed. Close may be
// called more than once. When called from a handler, it returns immediately, and the box closes after
// the handler returns. [zyre.Node.Shutdown] calls Close.
func (b *Box) Close(ctx context.Context) error {
	if err := goroutine.CheckReentry(b.mesh.Node()); err != nil {
		return err
	}
	b.mu.Lock()
	first := !b.closing
	b.closing = true
	caller := b.caller(ctx)
	if caller != nil {
		caller.hasClosed = true
	}
	b.mu.Unlock()
	if first {
		go b.shutDown()
	}
	if caller != nil {
		return nil
	}
	select {
	case <-b.closed:
	case <-ctx.Done():
		b.abort()
	}
	select {
	case <-b.closed:
	case <-time.After(diskGrace):
		return fmt.Errorf("%s is still being written: %w", b.file.Path(), ctx.Err())
	}
	switch {
	case !first:
		return nil
	case errors.Is(b.closeErr, errUnfinished):
		return errors.Join(b.closeErr, ctx.Err())
	}
	return b.closeErr
}

// shutDown stops the handlers and senders, writes pending receipts, and closes the file.
func (b *Box) shutDown() {
	defer close(b.closed)
	defer hooks.LayersOf(b.mesh.Node()).Remove(b.layer)
	defer b.abort()
	handlersErr := b.closeServices()
	b.unhook()
	b.do(b.stopSending)
	closeFile := sync.OnceValue(b.file.Close)
	late, stop := b.afterAbort()
	defer stop()
	context.AfterFunc(late, func() { _ = closeFile() }) // makes blocked writes fail
	b.work.Wait()
	var last *box.Chore
	b.do(func(now mono.Time) { last = b.engine.LastChore(now, b.wall().UnixMilli()) })
	done, err := b.write(last) // The file logs a failure.
	b.work.Wait()
	var receiptsErr error
	if unsaved := len(last.Receipts) - done.Receipts; unsaved > 0 {
		receiptsErr = fmt.Errorf("%d letters were handled without saving a receipt, and may be delivered again: %w", unsaved, err)
	}
	b.closeErr = errors.Join(handlersErr, receiptsErr, closeFile(), b.lock.Close())
}

// stopSending cancels the letters in flight and the calls of Answer. The caller must hold mu.
func (b *Box) stopSending(mono.Time) {
	b.end(zyre.ErrClosed) // With this cause, receivers still finish the letters in flight.
	b.engine.Close()
	b.alarm.Stop()
}

// meshEnded stops sending. The file stays open until Close, so that running handlers can still
// write their receipts.
func (b *Box) meshEnded() {
	b.do(func(now mono.Time) {
		if b.ctx.Err() == nil {
			b.stopSending(now)
		}
	})
}

// afterAbort returns a context that ends abortGrace after the handlers are canceled, but not
// sooner than abortGrace from now.
func (b *Box) afterAbort() (context.Context, func()) {
	ctx, cancel := context.WithCancel(context.Background())
	unlink := context.AfterFunc(b.handling, func() {
		select {
		case <-time.After(abortGrace):
			cancel()
		case <-ctx.Done():
		}
	})
	return ctx, func() {
		unlink()
		cancel()
	}
}

// closeServices closes all services concurrently, and waits for their handlers.
func (b *Box) closeServices() error {
	b.mu.Lock()
	services := b.services
	b.mu.Unlock()
	ctx, stop := b.afterAbort()
	defer stop()
	errs := make([]error, len(services))
	var all sync.WaitGroup
	for i, s := range services {
		all.Go(func() {
			if s.Close(ctx) != nil { // The error is that of ctx, which the caller of Close does not know.
				errs[i] = errUnfinished
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// registerService registers a service for Close to stop. It reports false if Close has already
// begun. The caller must hold mu.
func (b *Box) registerService(s *service.Service) bool {
	if !b.closing {
		b.services = append(b.services, s)
	}
	return !b.closing
}

// deliveryKey is the context key for a handler's Delivery.
type deliveryKey struct{}

// caller returns the Delivery of the handler that is calling the box, identified by its goroutine or its
// context, or nil. The caller must hold mu.
func (b *Box) caller(ctx context.Context) *Delivery {
	if len(b.running) == 0 {
		return nil
	}
	if d := b.running[goroutine.Current()]; d != nil {
		return d
	}
	if d, ok := ctx.Value(deliveryKey{}).(*Delivery); ok && b.running[d.goroutine] == d {
		return d
	}
	return nil
}

// purpose is the kind of file access that a method needs.
type purpose int

const (
	forReading purpose = iota
	forWriting         // The method waits for a transaction.
)

// usable returns an error if the box is closed to the caller, or if the call would deadlock.
func (b *Box) usable(ctx context.Context, need purpose) error {
	if err := goroutine.CheckReentry(b.mesh.Node()); err != nil {
		return err
	}
	if hooks.Of(b.mesh).Ended.Err() != nil {
		return zyre.ErrClosed
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	mayDeadlock := need == forWriting && b.file.InHold()
	if !b.closing && !mayDeadlock {
		return ctx.Err()
	}
	d := b.caller(ctx)
	mayFinish := d != nil && !d.hasClosed && b.ctx.Err() == nil
	if b.closing && !mayFinish {
		return zyre.ErrClosed
	}
	if mayDeadlock && d != nil && d.held != nil && d.held.Open() {
		return errInTransaction
	}
	return ctx.Err()
}

// explain converts an error caused by closing the file into zyre.ErrClosed.
func (b *Box) explain(err error) error {
	isAnswer := errors.Is(err, boxfile.ErrUnknown) || errors.Is(err, boxfile.ErrSettled)
	if err != nil && !isAnswer && b.ctx.Err() != nil {
		return zyre.ErrClosed
	}
	return err
}
