package member

import (
	"math"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

const (
	largeValue      = 16 << 10        // size above which a value is sent by put, which fragments it
	maxPut          = 1 << 20         // maximum bytes of entries in one call, unless it has only one
	maxBacklog      = 256 << 20       // maximum bytes queued for one member; it gets further entries by sync
	announceTimeout = 5 * time.Second // how long large entries wait for a new member to announce put

	// After a put of at least fastSample bytes at fastRate bytes per second, the link is considered
	// fast for fastTime. A shout then causes little delay, and is cheaper than a put.
	fastSample = 256 << 10
	fastRate   = 50_000_000
	fastTime   = time.Second
)

// route shouts an entry, or queues it for each member.
func (m *Machine) route(now mono.Time, e *engine.Entry) {
	if len(e.Value) <= largeValue || !m.prefersPut(now) {
		m.shoutInstead(e)
		return
	}
	for _, p := range m.order {
		m.queueLarge(p, e)
	}
}

// queueLarge adds an entry to the backlog of a member.
func (m *Machine) queueLarge(p *member, e *engine.Entry) {
	if p.large.bytes < maxBacklog {
		p.large.put(e)
	}
	if !p.sending {
		p.sending = true
		m.senders++
	}
}

// shoutInstead shouts an entry, and removes the entries that it supersedes from the backlogs.
func (m *Machine) shoutInstead(e *engine.Entry) {
	if m.senders > 0 {
		for _, p := range m.order {
			p.large.remove(Slot(e))
		}
	}
	m.shout(e)
}

// prefersPut reports whether any link may be slow, and all members may accept put. It must be all of
// them, because a shout for one member would also reach the others.
func (m *Machine) prefersPut(now mono.Time) bool {
	slow := false
	for _, p := range m.order {
		if !p.acceptsPut && !p.mayAnnouncePut(now) {
			return false
		}
		slow = slow || now >= p.fastUntil
	}
	return slow
}

// mayAnnouncePut reports whether a new member may still announce put.
func (p *member) mayAnnouncePut(now mono.Time) bool {
	return !p.greeted && now < p.joined.Add(announceTimeout)
}

// tickLarge drains the backlogs, with one put at a time for each member.
func (m *Machine) tickLarge(now mono.Time) {
	if m.senders > 0 {
		for _, p := range m.order {
			if p.sending && p.put == nil && !p.acceptsPut && !p.mayAnnouncePut(now) {
				m.shoutBacklog(p)
			}
		}
		for _, p := range m.order {
			m.sendLarge(now, p)
		}
	}
	if m.phase == Closing && m.senders == 0 {
		m.enter(Sent)
	}
}

func (m *Machine) sendLarge(now mono.Time, p *member) {
	switch {
	case !p.sending || p.put != nil:
	case p.large.bytes == 0:
		m.dropBacklog(p)
	case p.acceptsPut:
		p.put = &Call{Verb: Put, To: p.id, Entries: p.large.first(maxPut), member: p}
		p.put.progressAt = now
		m.fx.Calls = append(m.fx.Calls, p.put)
	}
}

func (m *Machine) putEnded(now mono.Time, c *Call, result Result) {
	p := c.member
	p.put = nil
	switch {
	case result == Done:
		p.large.confirm(c.Entries)
		size := 0
		for _, e := range c.Entries {
			size += len(e.Message())
		}
		if size >= fastSample && now.Sub(c.progressAt).Seconds()*fastRate <= float64(size) {
			p.fastUntil = c.progressAt.Add(fastTime)
		}
	case result != Stalled || m.phase >= Closing:
		m.shoutBacklog(p)
	}
}

// shoutBacklog shouts the entries that put cannot deliver to a member.
func (m *Machine) shoutBacklog(p *member) {
	for _, e := range p.large.first(math.MaxInt) {
		if !e.Bound || m.phase < Closing {
			m.shoutInstead(e)
		}
	}
	m.dropBacklog(p)
}

func (m *Machine) dropBacklog(p *member) {
	p.large = backlog{}
	m.cancel(p.put)
	if p.sending {
		p.sending = false
		m.senders--
	}
}

// Abandon shouts the large values that a closing member cannot wait for.
func (m *Machine) Abandon() {
	for _, p := range m.order {
		m.shoutBacklog(p)
	}
}

func (m *Machine) nextLarge() mono.Time {
	next := mono.Never
	if m.senders == 0 {
		return next
	}
	for _, p := range m.order {
		if p.sending && !p.acceptsPut {
			next = next.Min(p.joined.Add(announceTimeout))
		}
	}
	return next
}
