package topic

import (
	"math"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
)

// A member may ask for replayBurst copies of all values at once, and for one more in each replayInterval.
// Further requests wait, and are then answered together.
const (
	replayBurst    = 8
	replayInterval = time.Second
	// minCopyCost is the least that a copy of all values counts as, so that small ones are hardly limited.
	minCopyCost = 256 << 10
	// sendCost and searchCost express the CPU time for one value or filter in bytes.
	sendCost   = 64
	searchCost = 16
)

// requests tracks the filters for which a member has asked for the current values.
//
// A subscriber gives each filter of each subscription a serial number. A value is sent with the range of
// numbers that it is meant for, so that a new subscription gets it once, and the others do not get it again.
type requests struct {
	isNumbered bool   // the member sends serial numbers; others get values as ordinary messages
	latest     uint64 // the highest serial number

	pending  filterSet // the filters whose values have not been looked up yet
	answered uint64    // the serial number before the first of them
	// served has the value of latest at which a topic was sent while filters were pending.
	served map[string]uint64

	paidUntil mono.Time // the member has used its budget up to this time
	isListed  bool      // the member is in Engine.requesting
}

// servedUpTo returns the serial number up to which no pending request needs the value of a topic.
func (r *requests) servedUpTo(topic string) uint64 { return max(r.answered, r.served[topic]) }

// mayNeed reports whether a pending request, or one that has yet to arrive from an awaited member, may
// need the value of a topic.
func (r *requests) mayNeed(topic string, isAwaited bool) bool {
	if isAwaited {
		return r.served[topic] == 0
	}
	return len(r.pending.list) > 0 && r.servedUpTo(topic) < r.latest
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
		r.served[topic] = math.MaxUint64 // its serial numbers are not known yet
	}
	return after, true
}

// dueAt returns when the budget allows the next answer.
func (r *requests) dueAt() mono.Time { return r.paidUntil.Add(-(replayBurst - 1) * replayInterval) }

// requested records that p has a new subscription with one of its filters.
func (e *Engine[S]) requested(p *peer, filter string, serial uint64) {
	r := &p.requests
	if len(r.pending.list) == 0 && !p.isAwaited {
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
func (e *Engine[S]) listRequests(p *peer) {
	r := &p.requests
	if len(r.pending.list) > 0 && !p.isAwaited && !r.isListed {
		r.isListed = true
		e.requesting = append(e.requesting, p)
		e.markUnsent(p)
	}
}

// answerRequests answers the pending requests of the members whose budget allows it.
func (e *Engine[S]) answerRequests(now mono.Time) {
	e.requesting = slices.DeleteFunc(e.requesting, func(p *peer) bool {
		if now < p.requests.dueAt() && !e.isClosing {
			return false
		}
		e.answerRequestsOf(now, p)
		return true
	})
}

// answerRequestsOf lets the values that p has asked for wait for its link, and charges them to its budget.
func (e *Engine[S]) answerRequestsOf(now mono.Time, p *peer) {
	r := &p.requests
	cost := 0
	searched := e.values.match(r.pending.list, func(m *Message) {
		if after := r.servedUpTo(m.Topic); after < r.latest {
			e.letWait(p, waitingValue{topic: m.Topic, after: after})
			cost += sendCost + storedSize(m)
		}
	})
	cost += searchCost * (searched + len(r.pending.list))
	copyCost := max(minCopyCost, e.values.bytes+(sendCost+searchCost)*len(e.values.list))
	share := min(1, float64(cost)/float64(copyCost))
	r.paidUntil = max(r.paidUntil, now).Add(time.Duration(share * float64(replayInterval)))
	r.pending = filterSet{}
	r.served = nil
	r.isListed = false
	e.markUnsent(p)
}
