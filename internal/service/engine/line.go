package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

// A call that an instance has refused waits in a line for that instance and endpoint, and newer calls join the
// line without being sent. A call gets its turn when another call of this node ends there. If none does, the
// whole line is retried, because the instance does not report that other nodes' calls have ended. The calls
// whose turn has come are sent oldest first: each wakes the next.
//
// BUSY does not say whether the instance was full, or its handler declined that particular request. A call
// that is refused while a newer one of the same round is served counts as declined, and delays no others.

// A line holds the calls that wait for one endpoint of an instance. It exists only while it has calls.
type line struct {
	name      string
	calls     callsByAge
	movedAt   mono.Time // when it was created, or a call of the endpoint last ended at the instance
	refusedAt mono.Time // when the instance last refused a call of the endpoint
}

// lines is the state of the calls that wait for one instance.
type lines struct {
	byEndpoint []*line
	ready      callsByAge // their turn has come, and they have not been pulled yet
	readyAt    mono.Time  // since when the first of those may be sent
}

// queuing is the state of a call that waits in lines.
type queuing struct {
	queuedAt []*instance // those where it is in a line, or ready
	hadTurn  bool        // it has been given a turn before
	inRound  bool        // its last turn came with a retry of the whole line
	declined bool        // a newer call was served in a round in which this one was refused
}

// callsByAge is a set of calls, oldest first.
type callsByAge []*Call

func (s callsByAge) search(c *Call) (int, bool) {
	return slices.BinarySearchFunc(s, c, func(a, b *Call) int { return cmp.Compare(a.number, b.number) })
}

func (s callsByAge) has(c *Call) bool {
	_, found := s.search(c)
	return found
}

func (s *callsByAge) add(c *Call) {
	if i, found := s.search(c); !found {
		*s = order.Insert(*s, i, c)
	}
}

// remove reports whether the set contained c.
func (s *callsByAge) remove(c *Call) bool {
	i, found := s.search(c)
	if found {
		copy((*s)[1:], (*s)[:i]) // It is usually the first, so nothing moves.
		(*s)[0] = nil
		*s = (*s)[1:]
	}
	return found
}

// line returns the line for an endpoint, or nil.
func (ls *lines) line(name string) *line {
	for _, l := range ls.byEndpoint {
		if l.name == name {
			return l
		}
	}
	return nil
}

// head returns the oldest call that newer ones must wait for, or nil. l may be nil.
func (l *line) head() *Call {
	if l == nil {
		return nil
	}
	for _, c := range l.calls {
		if !c.declined {
			return c
		}
	}
	return nil
}

// holds reports whether a call is in the line, or must join it. l may be nil.
func (l *line) holds(c *Call) bool {
	if l == nil {
		return false
	}
	head := l.head()
	isBehindHead := head != nil && head.number < c.number
	return isBehindHead || l.calls.has(c)
}

// admits reports whether a call can be sent now without overtaking an older one.
func (ls *lines) admits(c *Call) bool {
	switch {
	case c.req.NoWait:
		return true
	case len(ls.ready) > 0 && ls.ready[0].number <= c.number:
		return ls.ready[0] == c
	}
	return !ls.line(c.req.Name).holds(c)
}

// queueAt makes a call wait for an instance, unless it does already.
func (e *Engine) queueAt(in *instance, c *Call) {
	if c.req.NoWait || slices.Contains(c.queuedAt, in) {
		return
	}
	c.queuedAt = append(c.queuedAt, in)
	l := in.line(c.req.Name)
	if !l.holds(c) && !slices.Contains(c.busy, in.id) {
		e.makeReady(in, c)
		return
	}
	if l == nil {
		l = &line{name: c.req.Name, movedAt: e.now, refusedAt: e.now}
		in.byEndpoint = append(in.byEndpoint, l)
	}
	l.calls.add(c)
}

// queueRefused puts a call back in line immediately, because a slot can be freed before the call is pulled.
func (e *Engine) queueRefused(in *instance, c *Call) {
	if in.hasLeft() {
		return
	}
	e.queueAt(in, c)
	if l := in.line(c.req.Name); l != nil {
		l.refusedAt = e.now
	}
}

func (e *Engine) makeReady(in *instance, c *Call) {
	in.ready.add(c)
	if in.ready[0] == c {
		in.readyAt = e.now
		e.wake(c)
	}
}

// giveTurn moves a call, which may be nil, from its line to the ready calls.
func (e *Engine) giveTurn(in *instance, c *Call, inRound bool) {
	if c == nil {
		return
	}
	in.removeFromLine(c)
	c.busy = slices.DeleteFunc(c.busy, in.hasID)
	c.hadTurn = true
	c.inRound = inRound
	e.makeReady(in, c)
}

func (ls *lines) removeFromLine(c *Call) {
	l := ls.line(c.req.Name)
	if l != nil && l.calls.remove(c) && len(l.calls) == 0 {
		ls.byEndpoint = slices.DeleteFunc(ls.byEndpoint, func(other *line) bool { return other == l })
	}
}

// leaveLine stops a call from waiting for an instance, and reports whether its turn had come.
func (e *Engine) leaveLine(in *instance, c *Call) (wasReady bool) {
	c.queuedAt = slices.DeleteFunc(c.queuedAt, func(other *instance) bool { return other == in })
	in.removeFromLine(c)
	wasFirst := len(in.ready) > 0 && in.ready[0] == c
	wasReady = in.ready.remove(c)
	if wasFirst && len(in.ready) > 0 {
		in.readyAt = e.now
		e.wake(in.ready[0])
	}
	return wasReady
}

// leaveLines stops a call from waiting for any instance but those in keep. Its unused turns go to the next calls.
func (e *Engine) leaveLines(c *Call, keep []*instance) {
	for i := len(c.queuedAt) - 1; i >= 0; i-- {
		in := c.queuedAt[i]
		if !slices.Contains(keep, in) && e.leaveLine(in, c) {
			e.giveTurn(in, in.line(c.req.Name).head(), false)
		}
	}
}

// dissolveLines releases the calls that wait for an instance that has left. Their timers wake them.
func (e *Engine) dissolveLines(in *instance) {
	for len(in.byEndpoint) > 0 {
		e.leaveLine(in, in.byEndpoint[0].calls[0])
	}
	for len(in.ready) > 0 {
		e.leaveLine(in, in.ready[0])
	}
}

// passSlot gives the slot of an attempt that has ended to the oldest call that waits for its instance.
func (e *Engine) passSlot(ended *Call) {
	in := ended.instance
	for i := len(in.byEndpoint) - 1; i >= 0; i-- {
		l := in.byEndpoint[i]
		mayHaveRoom := e.now.Sub(l.refusedAt) >= busyBackoff.First
		if l.name == ended.req.Name {
			e.advanceLine(in, l, ended, mayHaveRoom)
		} else if mayHaveRoom { // Endpoints can share their slots.
			e.giveTurn(in, l.calls[0], false)
		}
	}
}

// advanceLine gives turns in a line after an attempt of its endpoint has ended.
func (e *Engine) advanceLine(in *instance, l *line, ended *Call, mayHaveRoom bool) {
	l.movedAt = e.now
	if ended.inRound {
		older, _ := l.calls.search(ended)
		for _, c := range l.calls[:older] {
			c.declined = true
		}
	}
	head := l.head()
	if oldest := l.calls[0]; oldest != head {
		e.giveTurn(in, oldest, false)
	}
	// A second turn lets the number of calls in flight grow when other nodes have released slots. The second
	// call could arrive first if it is smaller, so each call takes that risk only once.
	mayGrow := mayHaveRoom && head != nil && !head.hadTurn
	e.giveTurn(in, head, false)
	if mayGrow {
		e.giveTurn(in, l.head(), false)
	}
}

// retryLines is called when the backoff of a call ends. It retries the lines of the call that have not moved.
func (e *Engine) retryLines(c *Call) {
	for _, in := range slices.Clone(c.queuedAt) {
		if len(in.ready) > 0 && e.now.Sub(in.readyAt) >= busyBackoff.Max {
			e.leaveLine(in, in.ready[0]) // Its caller is blocked in sending to another peer.
		}
		l := in.line(c.req.Name)
		if l == nil || !l.calls.has(c) {
			continue
		}
		// Longer lines pause longer, since the short backoff of each new call would retry all the others.
		pause := min(time.Duration(len(l.calls))*busyBackoff.First, busyBackoff.Max)
		if e.now.Sub(l.movedAt) >= pause {
			for len(l.calls) > 0 {
				e.giveTurn(in, l.calls[0], true)
			}
		} else if c.declined {
			e.giveTurn(in, c, false)
		}
	}
}
