package engine

import (
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/zre"
)

// maxRunningBytes limits the requests that the handlers of an unguarded offer hold, unless
// Limits.Message is larger.
const maxRunningBytes = 64 << 20

// offerShares counts what each key or address uses of one offer.
type offerShares struct {
	// Answers are counted only from when a limit is near until there are none, which saves most calls
	// the cost. Until then, callers is nil.
	callers map[zre.ID]int
	answers fairshare.Ledger

	// These are counted only if the offer is unguarded.
	handlers     fairshare.Ledger
	runningBytes fairshare.Ledger
}

// Entered reports which key or address a new peer belongs to. Its nodes share one part of each limit.
func (e *Engine) Entered(id zre.ID, owner fairshare.Owner) { e.owners[id] = owner }

// hasSlotFor reports whether an offer can accept another call. One node may use a quarter of the
// slots, and the nodes of one owner their share.
func (o *Offer) hasSlotFor(caller *peer) bool {
	taken := max(len(o.answers), o.running+len(o.queue))
	if taken < min(o.parallel, o.slots/4) && !o.Unguarded {
		return true // No caller can have reached a limit below.
	}
	o.startCounting()
	if taken >= o.slots || o.shares.callers[caller.id] >= max(1, o.slots/4) {
		return false
	}
	// The callers of a worker are often on one host, and must be able to keep it busy.
	mayUseAllHandlers := !o.Unguarded && o.shares.answers.Held(caller.origin) < int64(o.parallel)
	return mayUseAllHandlers || o.shares.answers.Allows(caller.origin, 1, int64(o.slots))
}

// startCounting counts the answers of each caller and owner, unless that is being done already.
func (o *Offer) startCounting() {
	if o.shares.callers != nil || len(o.answers) == 0 {
		return
	}
	o.shares.callers = map[zre.ID]int{}
	for _, a := range o.answers {
		o.shares.countAnswer(a.peer, 1)
	}
}

// countAnswer records that an answer to a caller is added if n is 1, or removed if n is -1.
func (s *offerShares) countAnswer(caller *peer, n int) {
	if s.callers == nil {
		return
	}
	s.answers.Add(caller.origin, int64(n))
	s.callers[caller.id] += n
	if s.callers[caller.id] == 0 {
		delete(s.callers, caller.id)
	}
	if len(s.callers) == 0 {
		s.callers = nil
	}
}

// mayStart reports whether a handler is available for an owner's request of size bytes.
func (e *Engine) mayStart(o *Offer, owner fairshare.Owner, size int64) bool {
	if o.running >= o.parallel {
		return false
	}
	if !o.Unguarded {
		return true
	}
	byteLimit := max(maxRunningBytes, int64(e.cfg.Limits.Message))
	return o.shares.handlers.Allows(owner, 1, int64(o.parallel)) && o.shares.runningBytes.Allows(owner, size, byteLimit)
}

// countRunning records that a run takes a handler if n is 1, or releases it if n is -1.
func (r *Run) countRunning(n int) {
	o := r.Offer
	o.running += n
	if o.Unguarded {
		o.shares.handlers.Add(r.origin, int64(n))
		o.shares.runningBytes.Add(r.origin, int64(n)*r.size)
	}
}
