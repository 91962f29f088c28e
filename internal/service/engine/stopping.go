package engine

import (
	"math"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A node that shuts down announces it, because only a caller knows whether a call can go elsewhere. Each endpoint
// serves every call until the driver seals it.

// SetStopping records whether a peer, or this node, is in naming.StoppingGroup. While it is, calls that may go to any instance
// prefer the others, and those that wait in its queue are taken back.
func (e *Engine) SetStopping(id zre.ID, isStopping bool) {
	p := e.peer(id)
	isNew := isStopping && !p.isStopping
	p.isStopping = isStopping
	for _, s := range e.services { // in any order
		if in := s.byID[id]; in != nil {
			in.isStopping = isStopping
		}
	}
	if !isNew {
		return
	}
	for _, c := range sorted(p.calls, func(c *Call) uint64 { return c.number }) {
		if e.hasBetterInstance(c) {
			e.reply(id, "BACK", "", c.id)
		}
	}
}

// hasBetterInstance reports whether a call that was sent could go to another instance that is not stopping. A call that
// may not wait stays, because it would fail if that instance refused it.
func (e *Engine) hasBetterInstance(c *Call) bool {
	s := e.services[c.name]
	if s == nil || c.req.NoWait || !c.req.To.IsZero() || c.pace.parts {
		return false
	}
	return slices.ContainsFunc(e.usable(c, s), func(in *instance) bool {
		return in != c.instance && in.rank(e.now, c.req.Name) == rankGood && !c.hasTried(in)
	})
}

// MarkRuns marks the handlers that are running now, for HasMarkedRuns.
func (o *Offer) MarkRuns() {
	o.marks++
	o.markedRuns = o.running
}

// HasMarkedRuns reports whether a handler that began before the last MarkRuns is still running.
func (o *Offer) HasMarkedRuns() bool { return o.markedRuns > 0 }

// InterruptMarkedRuns cancels the handlers that HasMarkedRuns reports, and fails their calls.
func (e *Engine) InterruptMarkedRuns(o *Offer) {
	for _, a := range o.answersByAge() {
		if a.run.phase == running && a.run.marks < o.marks {
			e.giveUp(a, serviceEnded)
		}
	}
}

// Seal is like Drain, but nested calls are still served until Drain is called.
func (e *Engine) Seal(now mono.Time, o *Offer) {
	o.sealed = true
	e.drain(now, o)
}

// DrainTimeout returns how long handlers may run after Seal or Drain.
func (e *Engine) DrainTimeout() time.Duration {
	if e.cfg.Patient {
		return math.MaxInt64
	}
	return drainTimeout
}

// HasOuterCalls reports whether o is serving a call that is not nested.
func (e *Engine) HasOuterCalls(o *Offer) bool {
	hasOrphans := o.running > len(o.answers) // handlers whose callers have given up
	return hasOrphans || slices.ContainsFunc(o.answers, func(a *Answer) bool { return !e.isNested(a.peer.id, a.id) })
}

// isNested reports whether an incoming call is from a handler or a closing layer of this node.
func (e *Engine) isNested(caller zre.ID, id string) bool {
	if caller != e.cfg.ID {
		return false
	}
	c := e.callAt(caller, []byte(id))
	return c != nil && c.req.IsNested
}

// isClosedTo reports whether o refuses to start a handler for a call.
func (e *Engine) isClosedTo(o *Offer, caller zre.ID, id string) bool {
	if o.sealed {
		return !e.isNested(caller, id)
	}
	return o.draining
}
