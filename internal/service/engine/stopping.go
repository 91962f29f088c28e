package engine

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/internal/service/enginehooks"
	"github.com/zyremesh/go-zyre/internal/text/errtext"
	"github.com/zyremesh/go-zyre/zre"
)

// The endpoints of a node that shuts down divert remote calls to other instances. Only the caller knows whether
// those are of any use: they may lack the endpoint, or be stopping too, and the call may name this node. So an
// endpoint refuses each call once, and accepts it if it comes back.

// maxDiverted limits the calls that an engine remembers. One that is forgotten is refused once more.
const maxDiverted = 1 << 14

// errDiverted ends a call that may neither wait nor go to another instance.
var errDiverted = errtext.New(ErrBusy.Error(), ErrBusy, naming.ErrDiverted)

type incomingCall struct {
	caller zre.ID
	id     string
}

func (e *Engine) setHooks(o *Offer) {
	h := enginehooks.Of(o)
	h.Divert = func() {
		if e.diverted == nil {
			e.diverted = map[incomingCall]bool{}
		}
		o.diverting = true
		e.redirectQueued(o)
	}
	h.Seal = func(now mono.Time) {
		o.sealed = true
		e.drain(now, o)
	}
	h.HasOnlyNestedCalls = func() bool {
		hasOrphans := o.running > len(o.answers) // handlers whose callers have given up
		return !hasOrphans && !slices.ContainsFunc(o.answers, func(a *Answer) bool { return !e.isNested(a.peer.id, a.id) })
	}
}

// isNested reports whether an incoming call is from a handler of this node.
func (e *Engine) isNested(caller zre.ID, id string) bool {
	if caller != e.cfg.ID {
		return false
	}
	c := e.callAt(caller, []byte(id))
	return c != nil && enginehooks.Of(c).IsNested
}

// isClosedTo reports whether o refuses a call even if that has nowhere else to go.
func (e *Engine) isClosedTo(o *Offer, caller zre.ID, id string) bool {
	if o.sealed {
		return !e.isNested(caller, id)
	}
	return o.draining
}

// diverts reports whether a call of o that has not begun should try the other instances first.
func (e *Engine) diverts(o *Offer, caller zre.ID, id string) bool {
	return o.diverting && e.mayDivert(o.Name, caller, id)
}

// mayDivert is like diverts, but also applies to an endpoint that has closed.
func (e *Engine) mayDivert(endpoint string, caller zre.ID, id string) bool {
	if e.diverted == nil || caller == e.cfg.ID || e.diverted[incomingCall{caller, id}] {
		return false
	}
	name, _, _ := Split(endpoint)
	s := e.services[name]
	return s != nil && slices.ContainsFunc(s.instances, func(in *instance) bool { return in.id != e.cfg.ID && !in.silent })
}

// sendBusy refuses a call of o.
func (e *Engine) sendBusy(o *Offer, caller zre.ID, id string) {
	if o.diverting {
		e.divert(caller, id)
	} else {
		e.reply(caller, "BUSY", "", id)
	}
}

func (e *Engine) divert(caller zre.ID, id string) {
	if len(e.diverted) >= maxDiverted {
		clear(e.diverted)
	}
	e.diverted[incomingCall{caller, id}] = true
	e.reply(caller, "BUSY", "", id, closingWord)
}

// wasDiverted handles a BUSY from an instance whose node shuts down.
func (e *Engine) wasDiverted(c *Call) {
	c.instance.isStopping = true
	switch {
	case c.req.NoWait && !c.req.To.IsZero(): // Its caller chooses among the instances itself.
		e.end(c, errDiverted)
	case slices.Contains(c.divertedBy, c.peer.id):
		e.refused(c)
	default:
		c.divertedBy = append(c.divertedBy, c.peer.id)
		e.retry(c)
	}
}

// avoidStopping keeps a call from returning to an instance that has diverted it, while another may have room later.
func (ch *choice) avoidStopping(c *Call) {
	isStopping := func(in *instance) bool { return slices.Contains(c.divertedBy, in.id) }
	stays := func(in *instance) bool { return !isStopping(in) && !in.silent }
	if slices.ContainsFunc(ch.free, stays) || slices.ContainsFunc(ch.occupied, stays) {
		ch.free = slices.DeleteFunc(ch.free, isStopping)
	}
}
