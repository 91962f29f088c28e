package engine

import (
	"fmt"
	"slices"
)

// Oversized reports that the CALL in m was not sent because it exceeds a message size limit. Each
// instance announces its own, so the call goes to another one, or fails with err if there is none.
func (e *Engine) Oversized(m Message, err error) {
	attempt := attemptOf(m)
	if attempt == nil {
		return
	}
	c := m.Begins
	c.tooSmall = append(c.tooSmall, m.Peer)
	e.retry(attempt)
	if c.isHedged() || attempt != c {
		return
	}
	mayFit := func(in *instance) bool { return c.accepts(in) && !slices.Contains(c.tooSmall, in.id) }
	if s := e.services[c.name]; s != nil && slices.ContainsFunc(e.usable(c, s), mayFit) {
		return
	}
	if c.inDoubt {
		err = fmt.Errorf("%w; the call was not retried: %w", ErrInDoubt, err)
	}
	e.end(c, err)
}

var overCallersLimit = &Failure{CodeTooLarge, "the answer exceeds a node's Limits.Message"}

// OversizedAnswer reports that a message of a was not sent because it exceeds a message size limit.
// The call fails.
func (e *Engine) OversizedAnswer(a *Answer) {
	if !a.closed {
		e.giveUp(a, overCallersLimit)
	}
}
