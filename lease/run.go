package lease

import (
	"context"
	"errors"
)

// Run waits until this node holds the lease, calls work, and then closes the term. The context of work ends with the
// term or with ctx, and work must then stop and return.
//
// If the term was lost, Run logs a warning, and competes for the lease again. Otherwise, it returns the result of work.
// While it waits for the lease, it fails like [Lease.Hold].
func (l *Lease) Run(ctx context.Context, work func(context.Context, *Term) error) error {
	for {
		t, err := l.Hold(ctx)
		if err != nil {
			return err
		}
		lost, err := t.run(ctx, work)
		if !errors.Is(lost, ErrLost) {
			return err
		}
		l.log.Warn("a term has ended early", "lease", l.candidate.name, "reason", lost, "result", err)
	}
}

// run calls work, and closes the term. ended is why that had ended by then, or nil.
func (t *Term) run(ctx context.Context, work func(context.Context, *Term) error) (ended, result error) {
	defer t.Close(context.WithoutCancel(ctx)) //nolint:errcheck // Promises that are not released expire.
	working, end := context.WithCancelCause(ctx)
	defer end(nil)
	defer context.AfterFunc(t.ctx, func() { end(context.Cause(t.ctx)) })()
	result = work(workContext{working, end, t}, t)
	_ = t.Context().Err() // It checks the deadline.
	return context.Cause(t.ctx), result
}

// workContext checks the term's deadline in Err, as termContext does.
type workContext struct {
	context.Context
	end  context.CancelCauseFunc
	term *Term
}

func (ctx workContext) Err() error {
	if ctx.term.Context().Err() != nil {
		ctx.end(context.Cause(ctx.term.ctx))
	}
	return ctx.Context.Err()
}
