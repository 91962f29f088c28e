package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// The first instance of a service is usually followed by others within moments, but a call cannot be taken
// back from an instance's queue. So a new service has a slow start: each endpoint may have one call in
// progress per instance, and one more for each call that has ended. The other calls are held, and then sent
// oldest first: each wakes the next.

const (
	// slowStartTime is how long a slow start lasts after the first instance has appeared.
	slowStartTime = 400 * time.Millisecond
	// A call is held for at most its remaining timeout divided by holdDivisor.
	holdDivisor = 100
)

// slowStart is the state of a service whose other instances may be about to appear.
type slowStart struct {
	until  mono.Time
	bursts []*burst
}

// A burst consists of the calls to one endpoint during a slow start.
type burst struct {
	name    string
	until   mono.Time // the end of the slow start, or earlier if a held call cannot wait that long
	held    callsByAge
	running int // calls that have been sent, and have not ended
	ended   int
}

// holding is the state of a call that belongs to a burst.
type holding struct {
	burst     *burst
	hasPassed bool      // it counts as running, and is not held again
	heldUntil mono.Time // when its hold has ended, or will at the latest; 0 if it was never held
}

func (c *Call) isHeld() bool { return c.burst != nil && c.burst.held.has(c) }

func (b *burst) holdsCalls() bool { return len(b.held) > 0 }

// Discovered precedes Joined, and reports when the instance appeared. Without it, no call waits for further instances.
func (e *Engine) Discovered(at mono.Time, name string) {
	if s := e.service(name); len(s.instances) == 0 {
		s.slowStart = &slowStart{until: at.Add(slowStartTime)}
	}
}

func (start *slowStart) isOver(now mono.Time) bool {
	return now >= start.until && !slices.ContainsFunc(start.bursts, (*burst).holdsCalls)
}

// burstOf returns the burst of an endpoint, which it creates if necessary.
func (start *slowStart) burstOf(name string) *burst {
	if i := slices.IndexFunc(start.bursts, func(b *burst) bool { return b.name == name }); i >= 0 {
		return start.bursts[i]
	}
	b := &burst{name: name, until: start.until}
	start.bursts = append(start.bursts, b)
	return b
}

// hold reports whether a call that could be sent to an instance of s has to wait for others to appear.
func (e *Engine) hold(now mono.Time, c *Call, s *service) bool {
	if s.slowStart != nil && s.slowStart.isOver(now) {
		s.slowStart = nil
	}
	mayJoin := s.slowStart != nil && !c.req.NoWait && c.req.To.IsZero()
	if mayJoin && c.burst == nil {
		c.burst = s.slowStart.burstOf(c.req.Name)
	}
	b := c.burst
	if b == nil || c.hasPassed {
		return false
	}
	isNext := !b.holdsCalls() || c.number <= b.held[0].number
	hasRoom := now >= b.until || e.stopped || b.running < len(e.usable(c, s))+b.ended
	if isNext && hasRoom {
		e.unhold(c)
		c.hasPassed = true
		b.running++
		return false
	}
	if c.req.Timeout > 0 { // Ending the hold for all calls keeps their order.
		b.until = b.until.Min(now.Add(c.deadline.Sub(now) / holdDivisor))
	}
	e.leaveWaiting(c)
	b.held.add(c)
	c.heldUntil = b.until
	e.timers.set(&b.held[0].timer, b.until)
	return true
}

// unhold ends the hold of a call, if it is held.
func (e *Engine) unhold(c *Call) {
	if c.burst != nil && c.burst.held.remove(c) {
		c.heldUntil = e.now
		e.timers.set(&c.timer, mono.Never)
		e.wakeHeld(c.burst)
	}
}

// leaveBurst records that a call has ended.
func (e *Engine) leaveBurst(c *Call) {
	e.unhold(c)
	if c.hasPassed {
		c.burst.running--
		c.burst.ended++
		e.wakeHeld(c.burst)
	}
}

func (e *Engine) wakeHeld(b *burst) {
	if b.holdsCalls() {
		e.wake(b.held[0])
	}
}
