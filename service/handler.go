package service

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

var errGoexit = errors.New("the handler called runtime.Goexit")

// requestKey is the context key of a handler's *Request.
type requestKey struct{}

// RequestOf returns the Request that is being handled, given the context that was passed to the
// handler, or one derived from it. It returns nil for any other context. Use it to identify the
// caller in a function wrapped by [Func].
func RequestOf(ctx context.Context) *Request {
	r, _ := ctx.Value(requestKey{}).(*Request)
	return r
}

// call runs the handler, and turns any mistake in it into a failure of this call only. The methods
// of the returned error are application code too, so they run under the same recover. The caller
// must hold mu, which call releases while the handler runs.
func (x *execution) call(began mono.Time) (body []byte, failure *Failure) {
	r := &x.ctx.request
	name := r.Name
	var text string // the error for $stats
	var cause failureCause
	returned := false
	defer func() {
		if !returned {
			text = x.mesh.reportCrash(name, recover())
			failure = &Failure{Code: engine.CodeFailed, Text: text}
		}
		x.endedAt = x.mesh.clock.Now()
		x.mesh.mu.Lock()
		if cause == noSlot {
			x.mesh.engine.FoundNoSlot(x.endedAt, x.engineRun)
		} else if cause != ownFailure {
			x.noteInterruption(cause)
		}
		if failure != engine.Busy {
			x.service.handlerStats.add(x.endedAt.Sub(began), failure != nil, text)
		}
	}()
	x.mesh.mu.Unlock()
	body, err := x.service.handler(&x.ctx, r)
	if err != nil {
		err = goroutine.ExplainNil(err)
		text = err.Error()
		failure = x.failureOf(err, text)
		cause = causeOf(err, failure)
	}
	returned = true
	return body, failure
}

// reportCrash logs a panic with value p, or a runtime.Goexit if p is nil, and describes it.
func (m *Mesh) reportCrash(name string, p any) string {
	stack := string(debug.Stack())
	if p == nil {
		m.log.Load().Error("a service handler called runtime.Goexit", "service", name, "stack", stack)
		return errGoexit.Error()
	}
	m.log.Load().Error("a service handler panicked", "service", name, "panic", p, "stack", stack)
	return fmt.Sprintf("the handler panicked: %v", p)
}

// failureOf converts a handler's error to the failure that is reported to the caller.
func (x *execution) failureOf(err error, text string) *Failure {
	_, nested := errors.AsType[*callError](err)
	if errors.Is(err, ErrBusy) && !nested {
		return engine.Busy
	}
	// The handler can notice the deadline before the engine does. The caller gets 408 either way.
	if deadline, ok := x.ctx.Deadline(); ok && !time.Now().Before(deadline) {
		return &Failure{Code: engine.CodeTimeout, Text: text}
	}
	failure, ok := errors.AsType[*Failure](err)
	// A refusal by the rules would wrongly imply to the caller that this handler has not run.
	passesRefusal := nested && errors.Is(err, access.ErrDenied)
	isValid := ok && failure.Code >= 400 && failure.Code <= 599
	if !isValid || passesRefusal {
		return &Failure{Code: engine.CodeFailed, Text: text}
	}
	return failure
}
