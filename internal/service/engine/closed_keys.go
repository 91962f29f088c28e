package engine

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// An endpoint that has closed still answers the keys that it is running or has stored, because any other instance
// would run them again. Its node announces that before it leaves the service's group, so that retries still find it.

// unknownKeyWord ends the refusal of a call with a key, if the instance is neither running that key nor has its response.
const unknownKeyWord = "unknown-key"

// declinedWord follows unknownKeyWord if the handler has refused the call.
const declinedWord = "declined"

// HasKeys reports whether this node is running a call of a service that has a key, or has stored its response.
func (e *Engine) HasKeys(service string) bool {
	for _, r := range e.keys { // in any order
		if s, _, _ := Split(r.Name); s == service {
			return true
		}
	}
	return false
}

// knownRun returns the run that is stored under a caller's key, or nil. o is nil if the name is no longer offered.
func (e *Engine) knownRun(o *Offer, name, key string, caller *peer) *Run {
	if key == "" {
		return nil
	}
	if o != nil {
		return e.keys[e.slotOf(o.KeysPerMember, name, key, caller)]
	}
	for _, perMember := range []bool{true, false} {
		if r := e.keys[e.slotOf(perMember, name, key, caller)]; r != nil && r.Offer.KeysPerMember == perMember {
			return r
		}
	}
	return nil
}

// refusalWords returns the arguments of a refusal by an instance that does not know the call's key. o may be nil.
func refusalWords(o *Offer, key string, words ...string) []string {
	if key != "" && (o == nil || !o.IsRelayed) {
		return append(words, unknownKeyWord)
	}
	return words
}

// SetAnswersKeys records whether a peer is in naming.KeysGroup.
func (e *Engine) SetAnswersKeys(id zre.ID, answersKeys bool) { e.peer(id).answersKeys = answersKeys }

// formerInstance returns the node that must get a call first, because it may know the call's key although it no
// longer offers the service. It returns nil if there is none.
func (e *Engine) formerInstance(c *Call) *instance {
	if c.req.Key == "" || c.isKeyUnknown {
		return nil
	}
	id := c.req.To
	if known := e.affinities.of(c); known != nil {
		id = known.instance
	}
	p := e.knownPeer(id)
	s := cmp.Or(e.services[c.name], &service{name: c.name})
	if p == nil || !(p.answersKeys || id == e.cfg.ID) || s.byID[id] != nil {
		return nil
	}
	in := &instance{service: s, id: id, key: p.key}
	if c.rulesOut(in) || !c.accepts(in) || !e.mayServe(in, c) {
		return nil
	}
	return in
}

// missedKey handles a refusal with unknownKeyWord, after which the call may go to any instance. It reports whether
// the attempt is over, which it is unless the refusal came from a current instance.
func (e *Engine) missedKey(c *Call, m *wire.Message) bool {
	if c.req.Key == "" || c.pace.parts || !slices.Contains([]string{m.Word(1), m.Word(3)}, unknownKeyWord) {
		return false
	}
	c.isDeclined = m.Word(2) == declinedWord
	if known := e.affinities.of(c); known != nil && known.lastID == c.id { // The instance may accept a later attempt.
		e.affinities.forget(known.key)
	}
	if !c.instance.hasLeft() {
		return false
	}
	c.isKeyUnknown = true
	e.retry(c)
	return true
}
