package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// stuckTimeout is how long a caller may stop reading while it occupies a slot that other callers need.
const stuckTimeout = 30 * time.Second

var callerStuck = &Failure{CodeTimeout, "the caller has stopped reading the answer, and other callers are waiting"}

// recordContention records that a caller found no free slot, and schedules a check for stuck calls.
func (e *Engine) recordContention(now mono.Time, o *Offer, caller zre.ID) {
	if o.draining {
		return
	}
	if len(o.rejectedCallers) < 2 && !slices.Contains(o.rejectedCallers, caller) {
		o.rejectedCallers = append(o.rejectedCallers, caller)
	}
	if !o.timer.isSet() {
		e.timers.set(&o.timer, now.Add(stuckTimeout))
	}
}

// FoundNoSlot reports that the handler of a run has refused it for lack of a slot of its own. Call it before Finish.
func (e *Engine) FoundNoSlot(now mono.Time, r *Run) { e.recordContention(now, r.Offer, r.Caller) }

// endContention stops checking for stuck calls once no call is running.
func (e *Engine) endContention(o *Offer) {
	if o.running == 0 {
		o.rejectedCallers = o.rejectedCallers[:0]
		e.timers.set(&o.timer, mono.Never)
	}
}

// evictStuck fails the calls that have waited for credit since the last check, if their callers are
// not reading at all and other callers need their slots.
func (e *Engine) evictStuck(now mono.Time, o *Offer) {
	for _, a := range o.answersByAge() {
		occupiesSlot := a.part != nil || a.run.holdsSlot
		blocked := a.credit <= 0 && occupiesSlot
		stuck := blocked && a.blocked && now.Sub(a.peer.creditAt) >= stuckTimeout
		a.blocked = blocked
		if stuck && o.wantedByOther(a.peer.id) {
			e.giveUp(a, callerStuck)
		}
	}
	o.rejectedCallers = o.rejectedCallers[:0]
	if len(o.queue) > 0 {
		e.timers.set(&o.timer, now.Add(stuckTimeout))
	}
}

// wantedByOther reports whether another caller waits for a slot, or has recently found none.
func (o *Offer) wantedByOther(caller zre.ID) bool {
	return slices.ContainsFunc(o.rejectedCallers, func(id zre.ID) bool { return id != caller }) ||
		slices.ContainsFunc(o.queue, func(r *Run) bool { return r.Caller != caller })
}
