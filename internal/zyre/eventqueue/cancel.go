package eventqueue

import (
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// MaxNotices is how many unread events other than messages a node keeps. If there are
// more, it removes those that cancel each other.
const MaxNotices = 4096

// unreadPeer summarizes the unread events of a peer, starting from its Enter if that is unread.
type unreadPeer struct {
	enter           *Event // nil if it was received
	sentMessages    bool   // it has sent messages
	groups          map[string]*Event
	evasive, silent *Event
	leads           []*Event
}

// canceler finds unread events that need not be received.
type canceler struct {
	peers   map[zre.ID]*unreadPeer
	leaders map[string]*Event // by group
}

// cancel removes unread events that cancel each other out: a Join and its Leave, or the Enter and
// Exit of a peer that sent no message between them. The rest is a possible order of events that
// leads to the current state. Its size is bounded by the number of peers and groups. The caller
// must hold q.mu.
func (q *Queue) cancel() {
	c := canceler{map[zre.ID]*unreadPeer{}, map[string]*Event{}}
	for k := q.head; k != nil; k = k.next {
		if k.events == nil {
			c.peer(k.run.peer).sentMessages = true
			continue
		}
		for i := k.done; i < k.n; i++ {
			c.add(&k.events[i])
		}
	}
	next := q.head
	q.head = nil
	q.tail = nil
	for next != nil {
		k := next
		next = k.next
		k.next = nil
		if k.events == nil {
			q.link(k)
			continue
		}
		q.events -= k.n
		q.msgs -= k.msgs
		q.bytes -= k.bytes
		q.overhead -= k.overhead
		for i := k.done; i < k.n; i++ {
			if k.events[i].Kind != canceled {
				q.append(&k.events[i])
			}
		}
		clear(k.events[:k.n])
		k.free()
	}
	q.cancelAt = max(MaxNotices, 2*(q.events-q.msgs))
}

// canceled is the kind of an event that cancel removes. No real event has it.
const canceled = node.Ready

// markCanceled marks events; any of them may be nil.
func markCanceled(events ...*Event) {
	for _, ev := range events {
		if ev != nil {
			ev.Kind = canceled
		}
	}
}

func (c *canceler) peer(id zre.ID) *unreadPeer {
	p := c.peers[id]
	if p == nil {
		p = &unreadPeer{}
		c.peers[id] = p
	}
	return p
}

// add handles the next unread event.
func (c *canceler) add(ev *Event) {
	p := c.peer(ev.Peer)
	switch ev.Kind {
	case node.Whisper, node.Shout:
		p.sentMessages = true
	case node.Enter:
		c.peers[ev.Peer] = &unreadPeer{enter: ev}
	case node.Exit:
		c.exit(p, ev)
	case node.Join, node.Leave:
		if before := p.groups[ev.Group]; before != nil {
			markCanceled(before, ev)
			delete(p.groups, ev.Group)
			return
		}
		if p.groups == nil {
			p.groups = map[string]*Event{}
		}
		p.groups[ev.Group] = ev
	case node.Evasive:
		markCanceled(p.evasive, p.silent)
		p.evasive = ev
		p.silent = nil
	case node.Silent:
		markCanceled(p.silent)
		p.silent = ev
	case node.Leader:
		markCanceled(c.leaders[ev.Group])
		c.leaders[ev.Group] = ev
		p.leads = append(p.leads, ev)
	}
}

// exit handles the Exit of a peer.
func (c *canceler) exit(p *unreadPeer, ev *Event) {
	for _, change := range p.groups {
		markCanceled(change)
	}
	markCanceled(p.evasive, p.silent)
	markCanceled(p.leads...)
	if p.enter != nil && !p.sentMessages {
		markCanceled(p.enter, ev)
	}
	delete(c.peers, ev.Peer)
}
