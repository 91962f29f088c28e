package engine

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// An idempotent call whose instance has failed its PING is hedged: it is also sent to another instance.
// The attempt in flight moves to a Call of its own, which the driver never sees, and the call looks for
// an instance as usual. The first attempt that succeeds cancels the others. For a streamed call, that is
// the first one to answer with a piece, because the application may take it at any time.

// hedging is the state of a call that has had several attempts in flight.
type hedging struct {
	parent  *Call   // for an earlier attempt, the call that it belongs to; otherwise nil
	earlier []*Call // the attempts that were in flight when their instances fell silent

	failure  error  // why an attempt failed; the result unless another one succeeds
	failedAt zre.ID // the instance of that attempt
}

// root returns the call that an attempt belongs to.
func (c *Call) root() *Call {
	if c.parent != nil {
		return c.parent
	}
	return c
}

// isHedged reports whether the outcome of c depends on more than its current attempt.
func (c *Call) isHedged() bool { return len(c.earlier) > 0 || c.failure != nil }

// mayHedge reports whether another attempt may start beside those in flight.
func (c *Call) mayHedge() bool {
	isRepeatable := c.req.Idempotent && c.req.Key == "" && c.req.To.IsZero()
	hasYielded := c.output != nil && c.output.size > 0
	if !isRepeatable || hasYielded || c.failure != nil {
		return false
	}
	isAlive := func(a *Call) bool { return a.pace.parts || !a.instance.silent }
	isCurrentAlive := c.phase == callSent && isAlive(c)
	return !isCurrentAlive && !slices.ContainsFunc(c.earlier, isAlive)
}

// earlierAt returns the earlier attempt that an instance has, or nil.
func (c *Call) earlierAt(id zre.ID) *Call {
	for _, a := range c.earlier {
		if a.peer.id == id {
			return a
		}
	}
	return nil
}

// hedge is called for an attempt whose instance is silent. It lets the call look for another instance, if
// there is one that answers PINGs.
func (e *Engine) hedge(c *Call) {
	if c.parent != nil {
		e.wake(c.parent) // It may have stopped looking while this instance seemed to have recovered.
		return
	}
	isAlternative := func(in *instance) bool {
		return !in.silent && c.earlierAt(in.id) == nil && !slices.Contains(c.tooSmall, in.id)
	}
	s := e.services[c.name]
	if s == nil || !c.mayHedge() || !slices.ContainsFunc(e.usable(c, s), isAlternative) {
		return
	}
	a := &Call{req: c.req, name: c.name, number: c.number, phase: callSent, attempt: c.attempt}
	a.parent = c
	a.peer.calls[a.id] = a
	c.earlier = append(c.earlier, a)
	c.id = e.newID() // A late answer to a canceled attempt must not match a later one.
	e.wait(c)
	e.wake(c)
	e.fx.Interrupt = append(e.fx.Interrupt, c)
}

// settleHedge is called before a hedged call looks for an instance, and reports whether it may. If its last
// attempt has ended and one has failed, so does the call.
func (e *Engine) settleHedge(c *Call) (mayChoose bool) {
	if len(c.earlier) > 0 {
		return c.mayHedge()
	}
	c.sentTo = c.failedAt
	e.end(c, c.failure)
	return false
}

// commit cancels all attempts but the winner, and returns the call, whose current attempt it becomes.
func (e *Engine) commit(winner *Call) *Call {
	c := winner.root()
	if winner != c {
		e.cancelAttempt(c)
		e.fx.Interrupt = append(e.fx.Interrupt, c)
		e.leaveWaiting(c)
		e.timers.set(&c.timer, mono.Never)
		c.forget(winner)
		c.attempt = winner.attempt
		c.phase = callSent
		c.peer.calls[c.id] = c
	}
	e.cancelEarlier(c)
	c.failure = nil
	return c
}

func (e *Engine) cancelEarlier(c *Call) {
	for _, a := range c.earlier {
		e.cancelAttempt(a)
	}
	c.earlier = nil
}

// cancelAttempt sends STOP for an attempt, if it is in flight.
func (e *Engine) cancelAttempt(a *Call) {
	if a.phase == callSent && !a.lost {
		e.reply(a.peer.id, "STOP", "", a.stopWords()...)
		e.release(a)
	}
}

// failAttempt ends an attempt with an error. The call fails once it has no other attempt in flight.
func (e *Engine) failAttempt(a *Call, err error) {
	c := a.root()
	if !c.isHedged() {
		e.end(c, err)
		return
	}
	if c.failure == nil || deniesRun(c.failure) {
		c.failure = err
		c.failedAt = a.peer.id
	}
	if a.stop {
		a.stop = false
		e.cancelAttempt(a)
	}
	e.retry(a)
}

// dropEarlier forgets an earlier attempt that will get no further answer.
func (e *Engine) dropEarlier(a *Call) {
	e.release(a)
	a.phase = callEnded
	a.parent.forget(a)
	e.wake(a.parent)
}

func (c *Call) forget(a *Call) {
	c.earlier = slices.DeleteFunc(c.earlier, func(other *Call) bool { return other == a })
}

func (e *Engine) wake(c *Call) { e.fx.Wake = append(e.fx.Wake, c.root()) }
