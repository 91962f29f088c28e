package topic

import (
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// A member may ask for replayBurst copies of all values at once, and for one more in each replayInterval.
// Further requests wait, and are then answered together.
const (
	replayBurst    = 8
	replayInterval = time.Second
	// minCopyCost is the least that a copy of all values counts as, so that small ones are hardly limited.
	minCopyCost = 256 << 10
	// sendCost expresses the CPU time for one value in bytes.
	sendCost = 64
)

// requests tracks the filters for which a member has asked for the current values.
//
// A subscriber gives each filter of each subscription a serial number. A value is sent with the range of
// numbers that it is meant for, so that a new subscription gets it once, and the others do not get it again.
type requests struct {
	isNumbered bool   // the member sends serial numbers; others get values as ordinary messages
	latest     uint64 // the highest serial number

	answer   *answer   // nil unless a search is in progress
	pending  filterSet // the filters for which no search has begun yet
	answered uint64    // the serial number before the first filter of answer and pending
	// served has the value of latest at which a topic was sent while filters were pending.
	served map[string]uint64

	paidUntil mono.Time // the member has used its budget up to this time
	isListed  bool      // the member is in Engine.requesting
}

// An answer is the search for the values of the filters that were pending when it began.
type answer struct {
	search
	upTo  uint64 // the highest serial number at that time
	bytes int    // the cost of sending what it has found
}

// isOpen reports whether there are filters whose values have not all been found.
func (r *requests) isOpen() bool { return r.answer != nil || len(r.pending.list) > 0 }

// servedUpTo returns the serial number up to which no pending request needs the value of a topic.
func (r *requests) servedUpTo(topic string) uint64 { return max(r.answered, r.served[topic]) }

// mayNeed reports whether a pending request, or one that has yet to arrive from an awaited member, may
// need the value of a topic.
func (r *requests) mayNeed(topic string, isAwaited bool) bool {
	if isAwaited {
		return r.served[topic] == 0
	}
	return r.isOpen() && r.servedUpTo(topic) < r.latest
}

// serve records that the value of a topic is being sent. If a request may need it, serve returns the
// serial number after which the value must be delivered.
func (r *requests) serve(topic string, isAwaited bool) (after uint64, isPending bool) {
	if !r.mayNeed(topic, isAwaited) {
		return 0, false
	}
	after = r.servedUpTo(topic)
	if r.served == nil {
		r.served = map[string]uint64{}
	}
	r.served[topic] = r.latest
	if isAwaited {
		r.served[topic] = unknownSerial
	}
	return after, true
}

// forgetRemoved keeps served from growing without limit for a member that never answers.
func (r *requests) forgetRemoved(values *store) {
	if len(r.served) <= 2*len(values.list) {
		return
	}
	for topic := range r.served { // in any order
		if values.get(topic) == nil {
			delete(r.served, topic)
		}
	}
}

// numberServed records that the values which were queued while the member was awaited are for the filters
// that it has now sent.
func (r *requests) numberServed() {
	if !r.isOpen() {
		r.served = nil
	}
	for topic := range r.served { // in any order
		r.served[topic] = r.latest
	}
}

// requested records that p has a new subscription with one of its filters.
func (e *Engine) requested(p *peer, filter string, serial uint64) {
	r := &p.requests
	if !r.isOpen() && !p.isAwaited {
		r.answered = r.latest
		r.served = nil
	}
	r.latest = max(r.latest, serial)
	isTooLate := e.isClosing && !p.isAwaited // or a member could delay Close forever
	if r.pending.has(filter) || isTooLate || len(e.values.list) == 0 {
		return
	}
	r.pending.add(filter)
	e.listRequests(p)
}

// listRequests makes Tick answer the pending requests of p, once its filters are complete.
func (e *Engine) listRequests(p *peer) {
	r := &p.requests
	if len(r.pending.list) > 0 && !p.isAwaited && !r.isListed {
		r.isListed = true
		e.requesting = append(e.requesting, p)
		e.markUnsent(p)
	}
}

// answerDueAt returns when the budgets allow the search for p to begin or continue.
func (e *Engine) answerDueAt(p *peer) mono.Time {
	if e.isClosing {
		return 0
	}
	return max(e.work.DueAt(p.account.owner), p.requests.paidUntil.Add(-(replayBurst-1)*replayInterval))
}

// answerRequests runs one slice of the searches that are due, and reports whether it has completed any.
func (e *Engine) answerRequests(now mono.Time) (hasCompleted bool) {
	var unfinished []*peer
	left := sliceSteps
	e.requesting = slices.DeleteFunc(e.requesting, func(p *peer) bool {
		if left <= 0 || now < e.answerDueAt(p) {
			return false
		}
		steps := e.continueAnswer(now, p, left)
		left -= steps
		if steps > sliceSteps/2 {
			e.searcher = p
		}
		hasCompleted = hasCompleted || p.requests.answer == nil
		p.requests.isListed = p.requests.isOpen()
		if p.requests.isListed {
			unfinished = append(unfinished, p)
		}
		return true
	})
	e.requesting = append(e.requesting, unfinished...) // the others get their turns first
	return hasCompleted
}

// continueAnswer searches for the values that p has asked for, for about limit steps. It charges the steps
// that it has taken to the owner of p, and returns them.
func (e *Engine) continueAnswer(now mono.Time, p *peer, limit int) (steps int) {
	r := &p.requests
	if r.answer == nil {
		r.answer = &answer{filters: r.pending.list, upTo: r.latest}
		r.pending = filterSet{}
	}
	before := r.answer.stepsTaken()
	isDone := r.answer.run(&e.values, limit, func(m *Message) { e.valueFound(p, m) })
	steps = r.answer.stepsTaken() - before
	e.chargeWork(now, p, time.Duration(steps)*stepTime)
	if isDone {
		e.finishAnswer(now, p)
	}
	return steps
}

func (e *Engine) chargeWork(now mono.Time, p *peer, cost time.Duration) {
	if e.work.Charge(now, p.account.owner, cost) {
		e.note(p.id, noteOverworked, strconv.Quote(p.name))
	}
}

// ChargeOverrun charges a long search for the time by which the Tick at began has exceeded its estimate.
// Otherwise, one owner could block a slow or busy host all the time. The driver calls it after Tick.
func (e *Engine) ChargeOverrun(began mono.Time, clock func() mono.Time) {
	if e.searcher == nil {
		return
	}
	if overrun := clock().Sub(began) - sliceSteps*stepTime; overrun > 0 {
		e.chargeWork(began, e.searcher, min(overrun, fairshare.WorkBurst)) // more means that the process was paused
	}
	e.searcher = nil
}

// valueFound lets a value that matches the search of p wait for its link, unless p has been sent it.
func (e *Engine) valueFound(p *peer, m *Message) {
	r := &p.requests
	if after := r.servedUpTo(m.Topic); after < r.answer.upTo {
		e.letWait(p, waitingValue{topic: m.Topic, after: after})
		r.answer.bytes += sendCost + storedSize(m)
		e.markUnsent(p)
	}
}

// finishAnswer ends the search of p, and charges what it has found to the budget of the session.
func (e *Engine) finishAnswer(now mono.Time, p *peer) {
	r := &p.requests
	copyCost := max(minCopyCost, e.values.bytes+sendCost*len(e.values.list))
	share := min(1, float64(r.answer.bytes)/float64(copyCost))
	r.paidUntil = max(r.paidUntil, now).Add(time.Duration(share * float64(replayInterval)))
	r.answered = r.answer.upTo
	r.answer = nil
	if !r.isOpen() {
		r.served = nil
	}
	for topic, upTo := range r.served { // in any order
		if upTo <= r.answered {
			delete(r.served, topic)
		}
	}
	e.markUnsent(p)
}
