package engine

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// keep stores the response under its idempotency key. A failure is not stored, so a retry runs the
// handler again. The exception is a response that was too large, because its handler has succeeded.
func (e *Engine) keep(now mono.Time, r *Run) {
	if r.failure != nil && r.failure != tooLarge {
		e.removeKey(r)
		return
	}
	e.kept = append(e.kept, r)
	e.keptKeys.Add(r.origin, 1)
	e.keptBytes.Add(r.origin, int64(len(r.result)))
	e.timers.set(&r.timer, now.Add(keyTTL))
	// Those who store the most lose their oldest, so that a flood of keys cannot make the retries of
	// other callers run twice.
	for len(e.kept) > max(1, e.cfg.Limits.Keys) {
		oldest := slices.IndexFunc(e.kept, func(old *Run) bool { return e.keptKeys.IsHeavy(old.origin) })
		e.forgetKey(e.kept[oldest])
	}
	e.forgetAnswers(e.keptBytes.IsHeavy)
	e.forgetAnswers(func(fairshare.Owner) bool { return true })
}

// forgetAnswers frees the oldest answers of the selected owners until the rest fit into
// Limits.KeyBytes. The newest answer always stays.
func (e *Engine) forgetAnswers(isSelected func(fairshare.Owner) bool) {
	for i := 0; i < len(e.kept)-1 && e.keptBytes.Total() > e.cfg.Limits.KeyBytes; i++ {
		if old := e.kept[i]; len(old.result) > 0 && isSelected(old.origin) {
			e.forgetAnswer(i)
		}
	}
}

var answerGone = &Failure{codeNoAnswer, "the call with this key has already succeeded, but its response is no longer stored"}

// forgetAnswer frees the answer of a kept run. Its key stays, so that the call does not run again.
// The run is replaced, because its answer may still be in flight to a caller.
func (e *Engine) forgetAnswer(i int) {
	old := e.kept[i]
	r := &Run{Offer: old.Offer, Name: old.Name, Key: old.Key, slot: old.slot, sum: old.sum, phase: finished, failure: answerGone}
	r.origin = old.origin
	r.timer.owner = r
	e.timers.set(&r.timer, old.timer.at)
	e.timers.set(&old.timer, mono.Never)
	e.keptBytes.Add(old.origin, -int64(len(old.result)))
	e.kept[i] = r
	e.keys[r.slot] = r
}

func (r *Run) expired(e *Engine, _ mono.Time) { e.forgetKey(r) }

func (e *Engine) forgetKey(r *Run) {
	e.timers.set(&r.timer, mono.Never)
	e.removeKey(r)
	if i := slices.Index(e.kept, r); i >= 0 {
		e.kept = slices.Delete(e.kept, i, i+1)
		e.keptKeys.Add(r.origin, -1)
		e.keptBytes.Add(r.origin, -int64(len(r.result)))
	}
}

func (e *Engine) removeKey(r *Run) {
	if e.keys[r.slot] == r {
		delete(e.keys, r.slot)
	}
}

// slotOf returns the index in keys for a call with a key.
func (e *Engine) slotOf(perMember bool, name, key string, caller *peer) string {
	if perMember && e.cfg.Rules != nil {
		return name + " " + key + e.cfg.Rules.Scope(caller.key)
	}
	return name + " " + key
}
