package engine

import (
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// A handler that is interrupted because its service closes has no result, as if its node had crashed. An
// idempotent call then moves to another instance, or waits for the next one.

// closingWord follows the code of a FAIL for an interrupted handler.
const closingWord = "closing"

// serviceEnded reports that the engine has canceled a handler.
var serviceEnded = &Failure{CodeFailed, naming.ErrServiceEnded.Error()}

// interrupted continues an attempt as if its instance had exited, if the call is idempotent and may go to any
// instance. Otherwise, the attempt fails with an error that matches naming.ErrInterrupted.
func (e *Engine) interrupted(a *Call, f *Failure) {
	c := a.root()
	if !c.req.Idempotent || !c.req.To.IsZero() { // The next instance usually has another ID.
		err := naming.Interrupted(f)
		if *f == *serviceEnded { // Any other failure is the result of the handler.
			err = errtext.New(err.Error(), err, ErrInDoubt)
		}
		e.failAttempt(a, err)
		return
	}
	if !a.instance.hasLeft() { // It has the fewest calls now, and would get this one again without a pause.
		c.busy = append(c.busy, a.instance.id)
	}
	e.instanceExited(a)
	a.id = e.newID() // The peer is still connected, and its late PARTs must not match a later attempt.
}
