package bridge

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/bridge/internal/calls"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// siteLine marks a call that arrived through a bridge.
const siteLine = "site"

// inspect queries an instance for its service's endpoints. A minimal implementation reports none.
func (b *Bridge) inspect(in calls.Inspection) {
	var names []string
	answer, err := b.mesh.Call(b.ctx, in.Service+".$info", nil, service.To(in.Instance), service.NoWait(), service.Patience(time.Second))
	if d, malformed := (microCodec{}).Decode(answer); err == nil && malformed == nil {
		for _, endpoint := range d.Endpoints {
			names = append(names, endpoint.Subject)
		}
	}
	b.do(func(mono.Time) { b.engine.Inspected(in.Service, names) })
}

// begin forwards a call from another site into this mesh. The caller must hold mu.
func (b *Bridge) begin(r *calls.Run) {
	ctx, cancel := context.WithCancelCause(b.ctx)
	ctx, stopTimer := context.WithTimeout(ctx, r.Timeout)
	w := &waiter{wake: make(chan struct{}, 1), cancel: cancel}
	r.Ref = w
	b.tasks.Go(func() {
		defer cancel(nil)
		defer stopTimer()
		err := b.run(callerContext{ctx}, r, w)
		if errors.Is(err, access.ErrDenied) {
			name, _, _ := strings.Cut(r.Name, ".")
			b.notice(calls.Warn, "the roster rules denied a call from another site", "service", name, "from", r.Site, "err", err)
		}
		if errors.Is(err, zyre.ErrClosed) && !errors.Is(err, service.ErrInDoubt) {
			err = service.ErrBusy // The call has not run, so another bridge may take it.
		}
		b.do(func(now mono.Time) { b.engine.Finish(now, r, err) })
	})
}

// callerContext is the context of a call from another site. Its Err reports a timeout of the caller
// as DeadlineExceeded, even before the deadline here, so that the call passes that on to its handler.
type callerContext struct{ context.Context }

// Err implements context.Context.
func (c callerContext) Err() error {
	err := c.Context.Err()
	if err != nil && errors.Is(context.Cause(c.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return err
}

// run makes the call, and passes its output to the engine.
func (b *Bridge) run(ctx context.Context, r *calls.Run, w *waiter) error {
	options := []service.CallOption{service.NoWait(), service.Line(siteLine, r.Site)}
	if r.Key != "" {
		options = append(options, service.Key(r.Key), service.To(r.To))
	}
	if !r.Streams {
		answer, err := b.mesh.Call(ctx, r.Name, r.Body, options...)
		if err != nil {
			return err
		}
		return b.output(ctx, r, w, answer)
	}
	for piece, err := range b.mesh.Stream(ctx, r.Name, r.Body, options...) {
		if err == nil {
			err = b.output(ctx, r, w, piece)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// output passes a piece to the engine, and waits until that has room for the next one.
func (b *Bridge) output(ctx context.Context, r *calls.Run, w *waiter, piece []byte) error {
	full := false
	b.do(func(now mono.Time) {
		b.engine.Output(now, r, piece)
		full = r.Full()
	})
	for full {
		if err := w.wait(ctx); err != nil {
			return err
		}
		b.mu.Lock()
		full = r.Full()
		b.mu.Unlock()
	}
	return nil
}
