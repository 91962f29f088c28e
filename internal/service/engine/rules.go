package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/zre"
)

// deniedTimeout is how long a call waits when none of the instances is allowed to serve it. Without
// this wait, one such instance could fail every call that is made before a legitimate instance
// connects.
const deniedTimeout = 3 * time.Second

// Rules decide who may call and serve in a secure mesh. Package service implements them.
type Rules interface {
	// Key returns the authenticated key of a peer or of this node.
	Key(peer zre.ID) curve.Key
	// Scope returns the suffix for the keys of a member's calls: see Offer.KeysPerMember.
	Scope(key curve.Key) string
	// Allows reports whether the owner of key may "call" or "serve" a request.
	Allows(key curve.Key, verb string, name string, body []byte) bool
	// Check returns the reason if Allows is false, and records the refusal.
	Check(key curve.Key, verb string, name string, body []byte) error
}

func (e *Engine) keyOf(id zre.ID) curve.Key {
	if e.cfg.Rules == nil {
		return curve.Key{}
	}
	return e.cfg.Rules.Key(id)
}

// refusal returns why the owner of key may not call or serve a request, or nil.
func (e *Engine) refusal(key curve.Key, verb string, name string, body []byte) *Failure {
	if e.cfg.Rules == nil {
		return nil
	}
	if err := e.cfg.Rules.Check(key, verb, name, body); err != nil {
		return &Failure{naming.DeniedCode, err.Error()}
	}
	return nil
}

// admission returns why this node must not run a request of that caller, or nil. o is nil if the name is not offered.
func (e *Engine) admission(caller curve.Key, o *Offer, name string, body []byte) *Failure {
	if f := e.refusal(caller, naming.CallVerb, name, body); f != nil || e.cfg.Rules == nil || o == nil {
		return f
	}
	return e.refusal(e.key, naming.ServeVerb, name, body)
}

// Admit returns nil if the handler of a run may start now. Otherwise the driver passes the
// failure to Finish.
func (e *Engine) Admit(r *Run) *Failure {
	if e.keyOf(r.Caller) != r.CallerKey {
		return Busy // The caller has left, and the handler would mistake another peer for it.
	}
	return e.admission(r.CallerKey, r.Offer, r.Name, r.Body)
}

// RulesChanged applies new rules to the calls that wait, here and for this node. A handler that
// has begun continues.
func (e *Engine) RulesChanged() {
	for _, o := range sorted(e.offers, func(o *Offer) string { return o.Name }) {
		for _, r := range slices.Clone(o.queue) {
			e.recheckPermission(r)
		}
	}
	for _, p := range sorted(e.peers, func(p *peer) string { return string(p.id[:]) }) {
		for _, c := range sorted(p.calls, func(c *Call) uint64 { return c.number }) {
			e.dropDeniedInstance(c)
		}
	}
	for _, s := range sorted(e.services, func(s *service) string { return s.name }) {
		e.wakeWaiting(s)
	}
}

// recheckPermission refuses the calls of a waiting run that the rules do not allow.
func (e *Engine) recheckPermission(r *Run) {
	isOrphan := e.admission(r.CallerKey, r.Offer, r.Name, r.Body) != nil
	for _, a := range slices.Clone(r.answers) {
		if f := e.admission(a.peer.key, r.Offer, r.Name, r.Body); f != nil {
			e.giveUp(a, f)
		} else if isOrphan { // It reused the key of a denied call, and must retry on its own behalf.
			e.redirect(a)
		}
	}
}

// dropDeniedInstance abandons a call's instance if it has lost the serve permission, and reports
// whether it did. The call then continues as if the instance had exited.
func (e *Engine) dropDeniedInstance(c *Call) bool {
	f := e.refusal(c.instance.key, naming.ServeVerb, c.req.Name, c.req.Body)
	if f == nil {
		return false
	}
	e.reply(c.peer.id, "STOP", "", c.id)
	e.instanceExited(c)
	if !c.req.Idempotent {
		e.end(c, fmt.Errorf("%w; the rules have changed: %s", ErrInDoubt, f.Text))
	}
	return true
}

// usable returns the instances that may serve a call. The result is valid until the next call.
func (e *Engine) usable(c *Call, s *service) []*instance {
	candidates := s.instances
	if !c.req.To.IsZero() && s.byID[c.req.To] != nil {
		candidates = []*instance{s.byID[c.req.To]} // Otherwise, a call to each instance would scan them all.
	} else if e.cfg.Rules == nil && c.req.ToKey.IsZero() {
		return s.instances
	}
	e.scratch = e.scratch[:0]
	for _, in := range candidates {
		if c.accepts(in) && e.mayServe(in, c) {
			e.scratch = append(e.scratch, in)
		}
	}
	return e.scratch
}

// mayServe reports whether the rules allow an instance to serve a call.
func (e *Engine) mayServe(in *instance, c *Call) bool {
	return e.cfg.Rules == nil || e.cfg.Rules.Allows(in.key, naming.ServeVerb, c.req.Name, c.req.Body)
}

// accepts reports whether the request admits an instance as its receiver.
func (c *Call) accepts(in *instance) bool {
	matchesID := c.req.To.IsZero() || c.req.To == in.id
	matchesKey := c.req.ToKey.IsZero() || c.req.ToKey == in.key
	return matchesID && matchesKey
}

// recordDenial records why a waiting call cannot use any of the available instances, and fails the call
// after deniedTimeout. It reports whether the rules are the reason.
func (e *Engine) recordDenial(now mono.Time, c *Call) bool {
	wasBarred := c.denial != nil
	c.denial = nil
	if i := slices.IndexFunc(c.service.instances, c.accepts); i >= 0 && !c.waitsForSlot() && len(c.lacking) == 0 {
		c.denial = e.refusal(c.service.instances[i].key, naming.ServeVerb, c.req.Name, c.req.Body)
	}
	hasTimedOut := wasBarred && now >= c.denialDeadline
	switch {
	case c.denial == nil:
		return false
	case c.req.NoWait || e.stopped || hasTimedOut:
		e.end(c, c.denial)
	case !wasBarred:
		c.denialDeadline = now.Add(deniedTimeout)
		e.timers.set(&c.timer, c.denialDeadline)
	}
	return true
}

// hasAlternative reports whether a call could go to an instance that has not had it.
func (e *Engine) hasAlternative(c *Call) bool {
	s := e.services[c.name]
	return s != nil && !c.pace.parts && slices.ContainsFunc(e.usable(c, s), func(in *instance) bool {
		return c.accepts(in) && in.id != c.peer.id && !c.hasTried(in)
	})
}
