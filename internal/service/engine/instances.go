package engine

import (
	"container/list"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// service is a caller's view of a service.
type service struct {
	name      string
	instances []*instance
	byID      map[zre.ID]*instance
	waiting   list.List  // calls that found no instance
	slowStart *slowStart // nil once it is over
}

type instance struct {
	service *service
	id      zre.ID
	key     curve.Key
	calls   int  // calls of this node that are in progress there
	silent  bool // its node does not answer PINGs
	penalty penalty
	lines

	isStopping bool // its node has announced its shutdown

	missing map[string]mono.Time // endpoints that it lacked, and until when to avoid it for them
}

func (in *instance) hasID(id zre.ID) bool { return in.id == id }

func (in *instance) hasLeft() bool { return in.service.byID[in.id] != in }

// Joined reports that a peer offers a service.
func (e *Engine) Joined(id zre.ID, name string) {
	s := e.service(name)
	if s.byID[id] != nil {
		return
	}
	in := &instance{service: s, id: id, key: e.keyOf(id)}
	if p := e.knownPeer(id); p != nil {
		in.isStopping = p.isStopping
	}
	s.byID[id] = in
	s.instances = append(s.instances, in)
	for el := s.waiting.Front(); el != nil; el = el.Next() {
		if c := el.Value.(*Call); c.accepts(in) && e.mayServe(in, c) {
			e.queueAt(in, c) // The driver may pull them in any order.
		}
	}
	e.wakeWaiting(s)
}

func (e *Engine) wakeWaiting(s *service) {
	for el := s.waiting.Front(); el != nil; el = el.Next() {
		e.fx.Wake = append(e.fx.Wake, el.Value.(*Call))
	}
	if s.slowStart != nil {
		for _, b := range s.slowStart.bursts {
			e.wakeHeld(b)
		}
	}
}

// Stop signals that this node is about to stop. From now on, a call for which there is no instance
// fails with ErrNoInstance.
func (e *Engine) Stop() {
	e.stopped = true
	for _, s := range sorted(e.services, func(s *service) string { return s.name }) {
		e.wakeWaiting(s)
	}
}

// Left reports that a peer has left the group of a service. Its calls continue.
func (e *Engine) Left(id zre.ID, name string) {
	s := e.services[name]
	if s == nil || s.byID[id] == nil {
		return
	}
	e.dissolveLines(s.byID[id])
	i := slices.Index(s.instances, s.byID[id])
	delete(s.byID, id)
	s.instances = slices.Delete(s.instances, i, i+1)
	e.forgetService(s)
}

// SetSilent records whether a peer has stopped answering PINGs. While it has, calls prefer other instances.
// Each time silent is true, the idempotent calls that wait for the peer are also sent to another instance, if
// there is one. So repeat the call while the silence lasts, and only when nothing has arrived from the peer.
func (e *Engine) SetSilent(id zre.ID, silent bool) {
	for _, s := range e.services { // in any order
		if in := s.byID[id]; in != nil {
			in.silent = silent
		}
	}
	p := e.peers[id]
	if p == nil {
		return
	}
	for _, c := range sorted(p.calls, func(c *Call) uint64 { return c.number }) {
		c.instance.silent = silent // It may have left the service's group.
		if silent {
			e.hedge(c)
		}
	}
}

// Instances returns the peers that offer a service, and the number of this node's calls in progress at each.
func (e *Engine) Instances(name string) map[zre.ID]int {
	all := map[zre.ID]int{}
	if s := e.services[name]; s != nil {
		for _, in := range s.instances {
			all[in.id] = in.calls
		}
	}
	return all
}

func (e *Engine) service(name string) *service {
	s := e.services[name]
	if s == nil {
		s = &service{name: name, byID: map[zre.ID]*instance{}}
		e.services[name] = s
	}
	return s
}

func (e *Engine) forgetService(s *service) {
	if len(s.instances) == 0 && s.waiting.Len() == 0 && e.services[s.name] == s {
		delete(e.services, s.name)
	}
}

// choose sends a call to an instance, or lets it wait for one.
func (e *Engine) choose(now mono.Time, c *Call) (Message, bool) {
	if f := e.refusal(e.key, naming.CallVerb, c.req.Name, c.req.Body); f != nil {
		e.end(c, f)
		return Message{}, false
	}
	in, occupied := e.pick(now, c)
	if in == nil {
		e.unhold(c)
		e.awaitInstance(now, c, occupied)
		return Message{}, false
	}
	if e.hold(now, c, in.service) {
		return Message{}, false
	}
	e.timers.set(&c.timer, mono.Never)
	if len(c.queuedAt) > 0 {
		e.leaveLine(in, c) // It uses this turn, and passes on any others.
	}
	e.leaveWaiting(c)
	c.phase = callSent
	c.denial = nil
	c.instance = in
	c.peer = e.peer(in.id)
	c.sentTo = in.id
	c.sentAt = now
	in.calls++
	in.penalty.sent(now)
	known := e.affinities.of(c)
	isRetry := known != nil && known.instance == in.id && c.peer.calls[known.lastID] == nil // It could overtake one in flight.
	c.peer.calls[c.id] = c
	e.affinities.sent(c, e.cfg.Limits.Keys)
	e.open(c)
	b := e.spare.buffer(70 + len(c.id) + len(c.req.Name) + len(c.req.Key) + len(c.req.Lines) + len(c.req.Body))
	b = wire.AppendFirst(b, Magic, "CALL", c.id, c.req.Name)
	if c.req.Timeout > 0 {
		b = wire.AppendNumber(b, "timeout", max(1, c.deadline.Sub(now).Milliseconds()))
	}
	b = wire.AppendNumber(b, "credit", c.window)
	if c.req.Key != "" {
		b = wire.AppendLine(b, "key", c.req.Key)
	}
	if isRetry && e.hasBetterInstance(c) {
		b = wire.AppendNumber(b, RetryLine, 1)
	}
	return Message{in.id, wire.AppendBody(append(b, c.req.Lines...), c.req.Body), c, naming.IsUpkeepID(c.id)}, true
}

// awaitInstance lets a call that cannot be sent now wait, or fails it.
func (e *Engine) awaitInstance(now mono.Time, c *Call, occupied []*instance) {
	if c.element == nil {
		c.service = e.service(c.name)
		c.element = c.service.waiting.PushBack(c)
	}
	e.leaveLines(c, occupied)
	for _, in := range occupied {
		e.queueAt(in, c)
	}
	switch isBusy := c.waitsForSlot(); {
	case c.isHedged(): // The attempt in flight keeps it from failing.
		if isBusy || len(c.lacking) > 0 {
			e.backOff(now, c)
		}
	case e.recordDenial(now, c):
	case isBusy && c.req.NoWait && c.isDeclined:
		e.end(c, ErrDeclined)
	case isBusy && c.req.NoWait:
		e.end(c, ErrBusy)
	case isBusy:
		e.backOff(now, c)
	case len(c.lacking) > 0:
		e.awaitEndpoint(now, c)
	case c.req.NoWait || e.stopped:
		e.end(c, ErrNoInstance)
	}
}

// waitsForSlot reports whether an instance has refused the call, or older calls are ahead of it.
func (c *Call) waitsForSlot() bool { return len(c.busy)+len(c.queuedAt) > 0 }

// backOff schedules the next round of attempts, unless there is one already.
func (e *Engine) backOff(now mono.Time, c *Call) {
	if !c.timer.isSet() {
		e.timers.set(&c.timer, now.Add(c.backoff))
		c.backoff = busyBackoff.Next(c.backoff)
	}
}
