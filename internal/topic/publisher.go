package topic

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// answerTimeout is how long a member that has not answered Watch can delay Publish and Close. A later
// answer still counts, so a slow link loses nothing unless the outbox fills up in the meantime.
const answerTimeout = 5 * time.Second

// Joined records that a peer is a member of the subscribers' group. maxMessage is the size of the
// largest whisper that it accepts. A peer remains a member until it exits.
func (e *Engine[S]) Joined(id zre.ID, name string, maxMessage int) {
	p := e.peer(id)
	if p.isMember {
		return
	}
	p.isMember = true
	p.name = name
	p.maxMessage = maxMessage
	if e.isPublisher {
		e.watch(p)
	}
}

// becomePublisher starts to watch the members. Nodes that only subscribe never store the filters of
// others.
func (e *Engine[S]) becomePublisher() {
	e.isPublisher = true
	for _, p := range e.peers {
		if p.isMember {
			e.watch(p)
		}
	}
}

func (e *Engine[S]) watch(p *peer) {
	p.needsWatch = true
	p.isAwaited = true
	e.awaited = append(e.awaited, p)
	e.markUnsent(p)
	e.routes.clear()
}

// Publish queues m for every peer on its route or, if it returns an error, for none. The error
// matches node.ErrTooLarge, or is node.ErrSlowPeer while an outbox is full.
func (e *Engine[S]) Publish(route *Route[S], m *Message) error {
	isFull := false
	for _, p := range route.peers {
		if m.Size() > p.maxMessage && !p.isAwaited {
			return m.ErrTooLarge(p.maxMessage, p.name)
		}
		if p.isFull() && !p.isOverdue {
			isFull = true
		}
	}
	if isFull {
		return node.ErrSlowPeer
	}
	for _, p := range route.peers {
		if p.isFull() {
			continue // it is overdue, which Tick has reported
		}
		p.outbox.add(m, p.maxBody(), &e.spare)
		if !p.isAwaited {
			e.markUnsent(p)
		}
	}
	return nil
}

// ErrTooLarge returns the error for a message that exceeds the limit of the named node.
func (m *Message) ErrTooLarge(limit int, name string) error {
	return fmt.Errorf("%w: %d bytes including the topic and header, but Limits.Message is %d at %s",
		node.ErrTooLarge, m.Size(), limit, name)
}

func (p *peer) isFull() bool {
	if p.isAwaited {
		return p.outbox.bytes >= holdSize
	}
	return p.outbox.bytes >= outboxSize
}

func (p *peer) maxBody() int { return min(batchSize, p.maxMessage-len(Pub)) }

// filtersChanged applies the lines of a Filters message.
func (e *Engine[S]) filtersChanged(from zre.ID, body []byte) {
	i, found := e.findPeer(from)
	if !found || !e.peers[i].isMember || !e.isPublisher {
		return // this node has not asked for these filters
	}
	if len(body) > maxFiltersBody {
		e.note(from, noteMalformed, fmt.Sprintf("FILTERS has %d bytes, and the limit is %d", len(body), maxFiltersBody))
		return
	}
	p := e.peers[i]
	var problem Note // only the last one, so that one message cannot flood the log
	for line := range strings.Lines(string(body)) {
		line = strings.TrimSuffix(line, "\n")
		if n := e.applyLine(p, line); n.Text != "" {
			problem = n
		}
	}
	if problem.Text != "" {
		e.note(from, problem.Text, problem.Info)
	}
}

// applyLine applies one line of Filters, and returns a note if it is invalid. It ignores unknown
// kinds of lines.
func (e *Engine[S]) applyLine(p *peer, line string) Note {
	if line == "" {
		return Note{}
	}
	kind, filter := line[:1], line[1:]
	i, isKnown := slices.BinarySearch(p.filters, filter)
	switch {
	case kind == lineEnd && p.isAwaited:
		e.answered(p)
	case kind == lineRemove && isKnown:
		e.remote.Remove(filter, p)
		p.filters = slices.Delete(p.filters, i, i+1)
		e.routes.clear()
	case kind == lineAdd && !isKnown:
		if err := CheckFilter(filter); err != nil {
			return Note{Text: noteMalformed, Info: err.Error()}
		}
		if len(p.filters) >= MaxSubscriptions {
			return Note{Text: noteTooMany, Info: fmt.Sprintf("%q has more than %d", p.name, MaxSubscriptions)}
		}
		p.filters = slices.Insert(p.filters, i, strings.Clone(filter))
		e.remote.Add(filter, p)
		e.routes.clear()
	}
	return Note{}
}

// answered releases the held messages that match the filters of p, and discards the others.
func (e *Engine[S]) answered(p *peer) {
	p.isAwaited = false
	p.isOverdue = false
	e.awaited = without(e.awaited, p)
	e.routes.clear()
	held := p.outbox
	p.outbox = outbox{}
	held.each(func(m *Message) {
		route, _ := e.Route(m.Topic) // it was valid when it was published
		switch {
		case !slices.Contains(route.peers, p):
		case m.Size() > p.maxMessage:
			e.note(p.id, noteTooLarge, m.ErrTooLarge(p.maxMessage, p.name).Error())
		default:
			p.outbox.add(m, p.maxBody(), &e.spare)
			e.markUnsent(p)
		}
	})
}

// Next returns when Tick has to be called.
func (e *Engine[S]) Next() mono.Time {
	next := mono.Never
	for _, p := range e.awaited {
		if !p.isOverdue {
			next = next.Min(p.dueAt)
		}
	}
	return next
}

// Tick stops waiting for members whose answer is overdue, and reports whether there were any.
func (e *Engine[S]) Tick(now mono.Time) (gaveUp bool) {
	for _, p := range e.awaited {
		if !p.isOverdue && now >= p.dueAt {
			p.isOverdue = true
			gaveUp = true
			e.note(p.id, noteOverdue, fmt.Sprintf("%q has not answered for %v", p.name, answerTimeout))
		}
	}
	return gaveUp
}

// Undelivered returns the names of the peers for which messages are still queued or held, except for
// overdue ones. A node that is closing waits until there are none.
func (e *Engine[S]) Undelivered() (names []string) {
	for _, p := range e.peers {
		if !p.outbox.isEmpty() && !p.isOverdue {
			names = append(names, p.name)
		}
	}
	return names
}
