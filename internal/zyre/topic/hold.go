package topic

import (
	"fmt"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A member is awaited from its JOIN until it has sent its filters. It is on every route that its preview allows, and its
// outbox holds the messages, so that the answer can filter them.
//
// Silence does not show what a member wants, and memory is limited. So after answerTimeout, the member is
// overdue, and counts as subscribed to "#" until it answers. It is then sent only what its link takes without
// delay, and what exceeds the hold. During an outage, most messages thus stay where the answer can filter them.
//
// A member that has received Watch, and whose later messages arrive without the answer, ignores the request. It is
// sent only what its link takes, and may delay this node for another answerTimeout. If it does so after that, it is
// dismissed: it then counts as having no filters.

const (
	// answerTimeout is how long a member that has not answered Watch can delay Publish, Flush and Close. Like any
	// subscriber, it also delays them if it reads slowly, until it is dismissed.
	answerTimeout = 5 * time.Second
	// minHold is the least share of Engine.HoldBytes.
	minHold = 1 << 20
)

// watch asks a member for its filters.
func (e *Engine) watch(p *peer) {
	p.needsWatch = true
	p.isAwaited = true
	p.waiting.room = firstRoom
	e.awaited = append(e.awaited, p)
	e.markUnsent(p)
	e.routes.clear()
}

// neededAnswers returns the awaited members whose filters this node needs. It needs none until it publishes.
func (e *Engine) neededAnswers() []*peer {
	if !e.isPublisher {
		return nil
	}
	return e.awaited
}

// isHeld reports whether nothing may be sent from the outbox of p yet.
func (p *peer) isHeld() bool { return p.isAwaited && !p.isOverdue }

// holdLimit returns how many bytes can be held for each awaited member. There must be one.
func (e *Engine) holdLimit() int { return max(minHold, e.HoldBytes/len(e.awaited)) }

// hasBatch reports whether the oldest messages in the outbox of p may be sent.
func (e *Engine) hasBatch(p *peer) bool {
	switch {
	case p.isHeld() || p.outbox.isEmpty():
		return false
	case p.isOverdue:
		mustLeaveHold := p.outbox.bytes > e.holdLimit() || e.isClosing
		return p.linkRoom > 0 || (mustLeaveHold && p.graceEnd == mono.Never)
	}
	return true
}

// awaitsLink reports whether p is overdue, and has messages that Pace has to release.
func (p *peer) awaitsLink() bool { return p.isOverdue && !p.outbox.isEmpty() }

// endHolds starts to send to the members whose answer has become overdue, and reports whether there are any.
func (e *Engine) endHolds(now mono.Time) (hasEnded bool) {
	for _, p := range e.neededAnswers() {
		if !p.isOverdue && now >= p.dueAt {
			p.isOverdue = true
			e.note(p.id, noteOverdue, fmt.Sprintf("%q has not answered for %v", p.name, answerTimeout))
			e.requeue(p, func(string) bool { return true })
			hasEnded = true
		}
	}
	return hasEnded
}

// Ignores records that an awaited member has received Watch, and that no answer is on its way.
func (e *Engine) Ignores(now mono.Time, id zre.ID) {
	if i, found := e.findPeer(id); found && e.peers[i].isAwaited {
		p := e.peers[i]
		p.graceEnd = max(now, p.dueAt).Add(answerTimeout)
	}
}

// Dismiss ends the wait for the members that ignore Watch, and for whose links Publish, Flush or Close has to wait.
// The driver calls it after Pace. It reports whether there are any.
func (e *Engine) Dismiss(now mono.Time) (hasDismissed bool) {
	for _, p := range e.paced {
		if now >= p.graceEnd && (e.isFull(p) || e.isClosing || p.backlog().Epoch < e.epoch) {
			e.note(p.id, noteDismissed, strconv.Quote(p.name))
			e.answered(p)
			hasDismissed = true
		}
	}
	return hasDismissed
}

// answered releases the messages that match the filters of p, and discards the others.
func (e *Engine) answered(p *peer) {
	p.isAwaited = false
	p.isOverdue = false
	p.graceEnd = mono.Never
	e.awaited = without(e.awaited, p)
	e.routes.clear()
	p.requests.numberServed()
	e.requeue(p, sieve(p.filters.list))
	e.listRequests(p)
}

// requeue keeps the unsent messages of p for which isWanted returns true. It gives them the labels and the
// batch size that p needs now.
func (e *Engine) requeue(p *peer, isWanted func(topic string) bool) {
	unsent := p.outbox
	p.outbox = outbox{}
	p.waiting.room = firstRoom
	unsent.each(func(m *Message, l label) {
		switch {
		case !isWanted(m.Topic):
		case m.Retained:
			e.queueValue(p, m, 0, l.epoch)
		default:
			e.queue(p, m, l)
		}
	})
	p.waiting.keep(isWanted)
	if p.waiting.len() > 0 {
		e.markUnsent(p)
	}
}
