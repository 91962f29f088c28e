package engine

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/naming"
)

// A handler that is interrupted because its service closes has no result, as if its node had crashed. An
// idempotent call then moves to another instance.

// closingWord follows the code of a FAIL for an interrupted handler.
const closingWord = "closing"

// serviceEnded reports that the engine has canceled a handler.
var serviceEnded = &Failure{CodeFailed, naming.ErrServiceEnded.Error()}

// interrupted continues an attempt as if its instance had exited, if the call is idempotent and another
// instance is known. Otherwise, the attempt fails with an error that matches naming.ErrInterrupted.
func (e *Engine) interrupted(a *Call, f *Failure) {
	err := naming.Interrupted(f)
	c := a.root()
	isAlternative := func(in *instance) bool { return in != a.instance && !slices.Contains(c.tooSmall, in.id) }
	s := e.services[c.name]
	mayMove := c.req.Idempotent && c.req.To.IsZero()
	if !mayMove || s == nil || !slices.ContainsFunc(e.usable(c, s), isAlternative) {
		e.failAttempt(a, err)
		return
	}
	c.interruption = err
	if !a.instance.hasLeft() { // It has the fewest calls now, and would get this one again without a pause.
		c.busy = append(c.busy, a.instance.id)
	}
	e.instanceExited(a)
	a.id = e.newID() // The peer is still connected, and its late PARTs must not match a later attempt.
}
