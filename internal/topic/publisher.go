package topic

import (
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/fairshare"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// answerTimeout is how long a member that has not answered Watch can delay Publish and Close. A later
// answer still counts, so a slow link loses nothing unless the outbox fills up in the meantime.
const answerTimeout = 5 * time.Second

// maxOverdueHolds is the number of overdue members of one owner whose held messages are kept.
const maxOverdueHolds = 8

// A Member describes a peer that has joined the subscribers' group.
type Member struct {
	Name       string
	Owner      fairshare.Owner // members with the same owner share their budgets
	MaxMessage int             // the size of the largest whisper that it accepts; may be absurdly low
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
	if e.isPublisher {
		e.watch(p)
	}
}

// becomePublisher starts to watch the members. Nodes that only subscribe never store the filters of
// others.
func (e *Engine) becomePublisher() {
	e.isPublisher = true
	for _, p := range e.peers {
		if p.isMember() {
			e.watch(p)
		}
	}
}

func (e *Engine) watch(p *peer) {
	p.needsWatch = true
	p.isAwaited = true
	p.holdLimit = holdSize
	p.waiting.room = firstRoom
	e.awaited = append(e.awaited, p)
	e.markUnsent(p)
	e.routes.clear()
}

// Publish queues m for every peer on its route or, if it returns node.ErrSlowPeer because an outbox
// is full, for none. It skips a peer whose limit m exceeds, so that no peer can make it fail.
func (e *Engine) Publish(route *Route, m *Message) error {
	for _, p := range route.peers {
		if p.isFull() && !p.isOverdue && !p.refuses(m) {
			return node.ErrSlowPeer
		}
	}
	for _, p := range route.peers {
		switch {
		case p.isAwaited && p.isFull(): // it is overdue, which Tick has reported
			p.dropUnheld(1, e.epoch)
		case len(e.values.list) > 0 || p.waiting.len() > 0:
			e.queueAfterValue(p, m)
		default:
			e.queue(p, m, label{epoch: e.epoch})
		}
	}
	return nil
}

// queue appends m to the outbox of p, or counts it as skipped. It sets the end of the label's range.
func (e *Engine) queue(p *peer, m *Message, l label) {
	switch {
	case p.isAwaited:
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

// refuses reports whether m is too large for p. For an awaited peer, that is decided once it is known
// whether it subscribes to m.
func (p *peer) refuses(m *Message) bool { return m.Size() > p.maxMessage && !p.isAwaited }

// noteSkipped reports the messages that p has missed since the last call.
func (e *Engine) noteSkipped(p *peer) {
	if p.skipped > 0 {
		const format = "%q accepts %d bytes, including the topic and header; skipped %d, the last on %q"
		e.note(p.id, noteTooLarge, fmt.Sprintf(format, p.name, p.maxMessage, p.skipped, p.skippedTopic))
		p.skipped = 0
	}
}

func (p *peer) isFull() bool {
	if p.isAwaited {
		return p.outbox.bytes >= p.holdLimit
	}
	return p.outbox.bytes >= outboxSize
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

// answered releases the held messages that match the filters of p, and discards the others.
func (e *Engine) answered(p *peer) {
	p.isAwaited = false
	p.isOverdue = false
	e.awaited = without(e.awaited, p)
	e.routes.clear()
	held := p.outbox
	p.outbox = outbox{}
	p.waiting.room = firstRoom
	p.requests.served = nil
	subscribes := sieve(p.filters.list)
	held.each(func(m *Message, l label) {
		switch {
		case !subscribes(m.Topic):
		case m.Retained:
			e.queueValue(p, m, 0, l.epoch)
		default:
			e.queue(p, m, l)
		}
	})
	if p.unheld > 0 && len(p.filters.list) > 0 {
		p.outbox.addGap(p.unheld, p.unheldEpoch)
		e.markUnsent(p)
	}
	p.waiting.keep(subscribes)
	if p.waiting.len() > 0 {
		e.markUnsent(p)
	}
	e.listRequests(p)
}

// Next returns when Tick has to be called.
func (e *Engine) Next() mono.Time {
	next := mono.Never
	for _, p := range e.awaited {
		if !p.isOverdue {
			next = next.Min(p.dueAt)
		}
	}
	for _, p := range e.requesting {
		next = next.Min(e.answerDueAt(p))
	}
	return next
}

// Tick searches for requested values, for about half a millisecond at most, and stops waiting for members
// whose answer is overdue. It reports whether it has completed a search or stopped waiting.
func (e *Engine) Tick(now mono.Time) (hasChanged bool) {
	hasChanged = e.answerRequests(now)
	for _, p := range e.awaited {
		if !p.isOverdue && now >= p.dueAt {
			e.limitOverdueHolds(p)
			p.isOverdue = true
			hasChanged = true
			e.note(p.id, noteOverdue, fmt.Sprintf("%q has not answered for %v", p.name, answerTimeout))
		}
	}
	return hasChanged
}

// limitOverdueHolds discards what is held for p, which is about to become overdue, if its owner has too
// many such members. They might never answer.
func (e *Engine) limitOverdueHolds(p *peer) {
	holds := 0
	for _, other := range e.awaited {
		if other.account == p.account && other.isOverdue && other.holdLimit > 0 {
			holds++
		}
	}
	if holds >= maxOverdueHolds {
		p.holdLimit = 0
		p.dropUnheld(p.outbox.total.messages, p.backlog().Epoch)
		p.outbox.each(func(m *Message, _ label) {
			if m.Retained {
				e.letWait(p, waitingValue{topic: m.Topic})
			}
		})
		p.outbox = outbox{}
	}
}

// Close lifts the limits that make values wait, because none of them will be replaced anymore.
func (e *Engine) Close() {
	e.isClosing = true
	for _, p := range slices.Concat(e.paced, e.requesting) {
		e.markUnsent(p)
	}
}

// Undelivered returns the names of the peers for which messages are still queued or held, except for
// overdue ones. A node that is closing waits until there are none.
func (e *Engine) Undelivered() (names []string) {
	for _, p := range e.peers {
		hasUnsent := !p.outbox.isEmpty() || p.waiting.len() > 0 || p.requests.isListed
		if hasUnsent && !p.isOverdue {
			names = append(names, p.name)
		}
	}
	return names
}
