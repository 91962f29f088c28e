package engine

import (
	"container/list"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// service is a caller's view of a service.
type service struct {
	name      string
	instances []*instance
	byID      map[zre.ID]*instance
	waiting   list.List // calls that found no instance
}

type instance struct {
	service *service
	id      zre.ID
	key     curve.Key
	calls   int  // calls of this node that are in progress there
	late    bool // a call timed out here, and the instance has not responded since
	silent  bool // its node does not answer PINGs

	missing map[string]mono.Time // endpoints that it lacked, and until when to avoid it for them
}

// Joined reports that a peer offers a service.
func (e *Engine) Joined(id zre.ID, name string) {
	s := e.service(name)
	if s.byID[id] != nil {
		return
	}
	s.byID[id] = &instance{service: s, id: id, key: e.keyOf(id)}
	s.instances = append(s.instances, s.byID[id])
	e.wakeWaiting(s)
}

func (e *Engine) wakeWaiting(s *service) {
	for el := s.waiting.Front(); el != nil; el = el.Next() {
		e.fx.Wake = append(e.fx.Wake, el.Value.(*Call))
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
	in := e.pick(now, c)
	if in == nil {
		if c.element == nil {
			c.service = e.service(c.name)
			c.element = c.service.waiting.PushBack(c)
		}
		mayWaitForInstance := !c.req.NoWait && !e.stopped
		switch {
		case c.isHedged(): // The attempt in flight keeps it from failing.
			if len(c.busy)+len(c.lacking) > 0 {
				e.backOff(now, c)
			}
		case e.recordDenial(now, c):
		case len(c.busy) == 0 && len(c.lacking) > 0:
			e.awaitEndpoint(now, c)
		case len(c.busy) == 0 && !mayWaitForInstance:
			e.end(c, ErrNoInstance)
		case len(c.busy) > 0 && c.req.NoWait:
			e.end(c, ErrBusy)
		case len(c.busy) > 0:
			e.backOff(now, c)
		}
		return Message{}, false
	}
	e.timers.set(&c.timer, mono.Never)
	e.leaveWaiting(c)
	c.phase = callSent
	c.denial = nil
	c.instance = in
	c.peer = e.peer(in.id)
	c.sentTo = in.id
	c.sentAt = now
	in.calls++
	c.peer.calls[c.id] = c
	e.affinities.sent(c, e.cfg.Limits.Keys)
	e.open(now, c)
	b := e.spare.buffer(70 + len(c.id) + len(c.req.Name) + len(c.req.Key) + len(c.req.Lines) + len(c.req.Body))
	b = wire.AppendFirst(b, Magic, "CALL", c.id, c.req.Name)
	if c.req.Timeout > 0 {
		b = wire.AppendNumber(b, "timeout", max(1, c.deadline.Sub(now).Milliseconds()))
	}
	b = wire.AppendNumber(b, "credit", c.window)
	if c.req.Key != "" {
		b = wire.AppendLine(b, "key", c.req.Key)
	}
	return Message{in.id, wire.AppendBody(append(b, c.req.Lines...), c.req.Body), c}, true
}

// backOff schedules the next round of attempts, unless there is one already.
func (e *Engine) backOff(now mono.Time, c *Call) {
	if !c.timer.isSet() {
		e.timers.set(&c.timer, now.Add(c.backoff))
		c.backoff = min(2*c.backoff, longerBackoff)
	}
}

// maxSlotSearch limits how many waiting calls passSlot examines.
const maxSlotSearch = 16

// passSlot lets the oldest call that the instance of a finished one has refused try again now. A burst of
// calls would otherwise back off together, and leave the instance idle most of the time.
func (e *Engine) passSlot(finished *Call) {
	s := finished.instance.service
	el := s.waiting.Front()
	for searched := 0; el != nil && searched < maxSlotSearch; searched++ {
		c := el.Value.(*Call)
		if i := slices.Index(c.busy, finished.peer.id); i >= 0 && c.req.Name == finished.req.Name {
			c.busy = slices.Delete(c.busy, i, i+1)
			e.wake(c)
			return
		}
		el = el.Next()
	}
}

// rank orders the instances for a call. Lower ranks are tried first.
type rank uint8

const (
	rankGood    rank = iota
	rankLate         // a call timed out there
	rankSilent       // it has failed its PING
	rankLacking      // it recently lacked the endpoint
	ranks
)

func (in *instance) rank(now mono.Time, name string) rank {
	switch {
	case in.lacks(now, name):
		return rankLacking
	case in.silent:
		return rankSilent
	case in.late:
		return rankLate
	}
	return rankGood
}

// pick draws two instances of the best rank, and returns the one with fewer of our calls.
func (e *Engine) pick(now mono.Time, c *Call) *instance {
	s := e.services[c.name]
	if s == nil {
		return nil
	}
	usable := e.usable(c, s)
	to := e.affinities.receiver(c, usable)
	// A busy instance will have room long before a silent one is known to be gone.
	avoidsSilent := len(c.busy) > 0 || c.isHedged()
	for wanted := range ranks {
		fits := func(in *instance) bool {
			addressed := to.IsZero() || to == in.id
			isAvoided := avoidsSilent && in.silent
			isExcluded := c.hasTried(in) || isAvoided
			return addressed && in.rank(now, c.req.Name) == wanted && !isExcluded
		}
		n := 0
		for _, in := range usable {
			if fits(in) {
				n++
			}
		}
		if n == 0 {
			continue
		}
		a := nth(usable, fits, e.rng.IntN(n))
		b := nth(usable, fits, e.rng.IntN(n))
		if b.calls < a.calls {
			return b
		}
		return a
	}
	return nil
}

// nth returns the matching instance with index n, counting from 0, or nil.
func nth(all []*instance, fits func(*instance) bool, n int) *instance {
	for _, in := range all {
		if !fits(in) {
			continue
		}
		if n == 0 {
			return in
		}
		n--
	}
	return nil
}
