package engine

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/service/wire"
)

// A handler that is interrupted because its service closes has no result, as if its node had crashed. An
// idempotent call then moves to another instance.

// closingWord follows the code of a FAIL for an interrupted handler.
const closingWord = "closing"

// serviceEnded reports that the engine has canceled a handler.
var serviceEnded = &Failure{CodeFailed, naming.ErrServiceEnded.Error()}

// wasInterrupted reports whether f, which m contains, was caused by the closing of the attempt's instance.
func (c *Call) wasInterrupted(f *Failure, m *wire.Message) bool {
	// Releases up to 0.7.0 send no closingWord. Their text alone proves nothing, because a handler may pass on
	// the failure of a nested call.
	return m.Word(2) == closingWord || (*f == *serviceEnded && c.instance.hasLeft())
}

// moveInterrupted continues an attempt as if its instance had exited, if the call is idempotent and another
// instance is known. It reports whether it did.
func (e *Engine) moveInterrupted(a *Call, f *Failure) bool {
	c := a.root()
	isAlternative := func(in *instance) bool { return in != a.instance && !slices.Contains(c.tooSmall, in.id) }
	s := e.services[c.name]
	mayMove := c.req.Idempotent && c.req.To.IsZero()
	if !mayMove || s == nil || !slices.ContainsFunc(e.usable(c, s), isAlternative) {
		return false
	}
	c.interruption = f
	if !a.instance.hasLeft() { // It has the fewest calls now, and would get this one again without a pause.
		c.busy = append(c.busy, a.instance.id)
	}
	e.instanceExited(e.now, a)
	a.id = e.newID() // The peer is still connected, and its late PARTs must not match a later attempt.
	return true
}
