package topic

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// A Member describes a peer that has joined the subscribers' group.
type Member struct {
	Name        string
	Owner       fairshare.Owner // members with the same owner share their budgets
	MaxMessage  int             // the size of the largest whisper that it accepts; may be absurdly low
	KnowsLabels bool            // it is known to understand VALUE and NEWER
}

// Joined records that a peer is a member of the subscribers' group. It remains one until it exits.
func (e *Engine) Joined(id zre.ID, m Member) {
	p := e.peer(id)
	if p.isMember() {
		return
	}
	p.account = e.openAccount(m.Owner)
	p.name = m.Name
	p.maxMessage = m.MaxMessage
	p.knowsLabels = m.KnowsLabels
	if e.watchesMembers() {
		e.watch(p)
	} else if m.KnowsLabels {
		p.needsWatch = true
		e.markUnsent(p)
	}
}

func (e *Engine) watchesMembers() bool { return e.WatchesEarly || e.isPublisher }

// becomePublisher starts to wait for the filters of the members, and asks for them unless that has been done.
func (e *Engine) becomePublisher() {
	e.isPublisher = true
	for _, p := range e.peers {
		switch {
		case p.isAwaited:
			e.markUnsent(p) // so that the driver learns of its deadline
		case p.isMember() && !e.WatchesEarly:
			e.watch(p)
		}
	}
}

// Publish queues m for every peer on its route or, if it returns node.ErrSlowPeer because an outbox
// is full, for none. It skips a peer whose limit m exceeds, so that no peer can make it fail.
func (e *Engine) Publish(route *Route, m *Message) error {
	for _, p := range route.peers {
		if e.isFull(p) && !p.refuses(m) {
			if p.isOverdue {
				e.markUnsent(p) // a new member may have reduced its share of the hold
			}
			return node.ErrSlowPeer
		}
	}
	for _, p := range route.peers {
		if len(e.values.list) > 0 || p.waiting.len() > 0 {
			e.queueAfterValue(p, m)
		} else {
			e.queue(p, m, label{epoch: e.epoch})
		}
	}
	return nil
}

// queue appends m to the outbox of p, or counts it as skipped. It sets the end of the label's range.
func (e *Engine) queue(p *peer, m *Message, l label) {
	switch {
	case p.isHeld():
		p.outbox.add(m, l, batchSize, &e.spare)
		return
	case p.refuses(m):
		p.skipped++
		p.skippedTopic = m.Topic
	case l.class == classPub:
		p.outbox.add(m, l, p.maxBody(), e.spareFor(p))
	default:
		room := max(0, p.maxMessage-len(Pub)-labelOverhead) // the peer's limit may be less than a label
		p.outbox.add(m, p.labelFor(m, l), min(batchSize, room), e.spareFor(p))
	}
	e.markUnsent(p)
}

// refuses reports whether m is too large for p. While messages are held, p may not even want m.
func (p *peer) refuses(m *Message) bool { return m.Size() > p.maxMessage && !p.isHeld() }

// noteSkipped reports the messages that p has missed since the last call.
func (e *Engine) noteSkipped(p *peer) {
	if p.skipped > 0 {
		const format = "%q accepts %d bytes, including the topic and header; skipped %d, the last on %q"
		e.note(p.id, noteTooLarge, fmt.Sprintf(format, p.name, p.maxMessage, p.skipped, p.skippedTopic))
		p.skipped = 0
	}
}

func (e *Engine) isFull(p *peer) bool {
	excess := p.outbox.bytes - outboxSize
	return excess >= 0 && (!p.isAwaited || excess >= e.holdLimit())
}

func (p *peer) maxBody() int { return min(batchSize, p.maxMessage-len(Pub)) }

// spareFor returns the buffers for the batches of p. A peer with a low limit gets none: its many small
// batches would each occupy a large buffer, and leave only small ones for the other peers.
func (e *Engine) spareFor(p *peer) *buffers {
	if p.maxBody() < batchSize {
		return nil
	}
	return &e.spare
}

// Next returns when Tick has to be called.
func (e *Engine) Next() mono.Time {
	next := mono.Never
	for _, p := range e.neededAnswers() {
		if !p.isOverdue {
			next = next.Min(p.dueAt)
		}
	}
	for _, p := range e.requesting {
		next = next.Min(e.answerDueAt(p))
	}
	return next
}

// Tick searches for requested values, for about half a millisecond at most, and ends the holds of members
// whose answer is overdue. It reports whether it has completed a search or ended a hold.
func (e *Engine) Tick(now mono.Time) (hasChanged bool) {
	hasCompleted := e.answerRequests(now)
	return e.endHolds(now) || hasCompleted
}

// Close stops pacing, because no value will be replaced anymore, and overdue members may never answer.
func (e *Engine) Close() {
	e.isClosing = true
	for _, p := range slices.Concat(e.paced, e.requesting) {
		e.markUnsent(p)
	}
}

// Undelivered returns the names of the peers for which messages are still queued or held. A node that is
// closing waits until there are none.
func (e *Engine) Undelivered() (names []string) {
	for _, p := range e.peers {
		if !p.outbox.isEmpty() || p.waiting.len() > 0 || p.requests.isListed {
			names = append(names, p.name)
		}
	}
	return names
}
