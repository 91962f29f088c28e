// Package engine decides when each letter is sent, and to whom. It has no clock, file,
// goroutine or lock. Package letters drives it.
//
// Letters that have to arrive in order are a chain, of which the first is on its way at
// most. What is not settled is tried again with growing pauses, and at once when a
// receiver appears.
package engine

import (
	"container/heap"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	firstPause = time.Second
	lastPause  = 5 * time.Minute
	// Large letters occupy memory on both sides while they travel: one at a time is sent to a peer.
	large = 64 << 10
	// Parallel is how many letters are under way at once.
	Parallel = 64
)

// Letter is the first of its chain that is not settled.
type Letter struct {
	Seq     int64  // its number in the store
	To      zre.ID // zero: any instance of Service
	Service string
	Last    zre.ID // had it before; zero if nobody did
	Size    int
}

// Chain is letters that arrive in order.
type Chain struct {
	Name   string
	Letter Letter
	Peer   zre.ID // to which Letter is to be sent
	phase  phase
	at     mono.Time // when to try
	pause  time.Duration
	index  int // in the queue
}

type phase uint8

const (
	absent  phase = iota // no receiver is there
	queued               // until at
	sending              // ends by Settled or Again
)

// Outbox is the letters of one sender.
type Outbox struct {
	id     zre.ID
	rng    *rand.Rand
	chains map[string]*Chain
	queue  queue
	here   map[string][]zre.ID // peers that take letters, by service
	large  map[zre.ID]bool     // a large letter is on its way there
	busy   int
}

// New returns an outbox without letters.
func New(id zre.ID, seed uint64) *Outbox {
	return &Outbox{id: id, rng: rand.New(rand.NewPCG(seed, 2)), chains: map[string]*Chain{}, here: map[string][]zre.ID{}, large: map[zre.ID]bool{}}
}

// Has reports whether a chain has a letter.
func (o *Outbox) Has(chain string) bool { return o.chains[chain] != nil }

// First sets the first letter of a chain that is not settled.
func (o *Outbox) First(now mono.Time, chain string, l Letter) {
	c := o.chains[chain]
	if c == nil {
		c = &Chain{Name: chain}
		o.chains[chain] = c
	}
	if c.phase == sending || c.Letter.Seq == l.Seq {
		return
	}
	c.Letter, c.pause = l, 0
	o.enqueue(c, now)
}

// Empty reports that a chain has no letters left.
func (o *Outbox) Empty(chain string) {
	if c := o.chains[chain]; c != nil && c.phase != sending {
		o.dequeue(c)
		delete(o.chains, chain)
	}
}

func (o *Outbox) enqueue(c *Chain, at mono.Time) {
	o.dequeue(c)
	if c.phase, c.at = absent, at; o.receiver(&c.Letter) != (zre.ID{}) {
		c.phase = queued
		heap.Push(&o.queue, c)
	}
}

func (o *Outbox) dequeue(c *Chain) {
	if c.phase == queued {
		heap.Remove(&o.queue, c.index)
		c.phase = absent
	}
}

// receiver returns the peer to which a letter goes now: the one that had it before, if that
// is still there.
func (o *Outbox) receiver(l *Letter) zre.ID {
	here := o.here[l.Service]
	for _, id := range []zre.ID{l.To, l.Last} {
		if id != (zre.ID{}) && slices.Contains(here, id) {
			return id
		}
	}
	if l.To != (zre.ID{}) || len(here) == 0 {
		return zre.ID{}
	}
	return here[o.rng.IntN(len(here))]
}

// Joined reports that a peer receives letters for a service. Waiting letters are sent at
// once.
func (o *Outbox) Joined(now mono.Time, id zre.ID, service string) {
	if !slices.Contains(o.here[service], id) {
		o.here[service] = append(o.here[service], id)
	}
	for _, c := range o.sorted() {
		if c.phase != sending && c.Letter.Service == service && (c.Letter.To == id || c.Letter.To == zre.ID{}) {
			c.pause = 0
			o.enqueue(c, now)
		}
	}
}

// sorted returns the chains in the order in which their letters were posted.
func (o *Outbox) sorted() []*Chain {
	all := make([]*Chain, 0, len(o.chains))
	for _, c := range o.chains { // in any order
		all = append(all, c)
	}
	slices.SortFunc(all, func(a, b *Chain) int { return int(a.Letter.Seq - b.Letter.Seq) })
	return all
}

// Left reports that a peer no longer receives letters for a service, or with "" for any
// service.
func (o *Outbox) Left(id zre.ID, service string) {
	for name, here := range o.here { // in any order
		if service != "" && service != name {
			continue
		}
		if here = slices.DeleteFunc(here, func(other zre.ID) bool { return other == id }); len(here) == 0 {
			delete(o.here, name)
		} else {
			o.here[name] = here
		}
	}
}

// Ready returns a chain whose letter has to be sent now, or nil.
func (o *Outbox) Ready(now mono.Time) *Chain {
	for o.busy < Parallel && len(o.queue) > 0 && o.queue[0].at <= now {
		c := o.queue[0]
		c.Peer = o.receiver(&c.Letter)
		if c.Peer == (zre.ID{}) {
			o.dequeue(c)
			continue
		}
		if c.Letter.Size > large && o.large[c.Peer] {
			c.at = now.Add(firstPause / 10)
			heap.Fix(&o.queue, 0)
			continue
		}
		o.dequeue(c)
		c.phase = sending
		o.busy++
		if c.Letter.Size > large {
			o.large[c.Peer] = true
		}
		return c
	}
	return nil
}

// Next returns when Ready may have something.
func (o *Outbox) Next() mono.Time {
	if len(o.queue) == 0 || o.busy == Parallel {
		return mono.Never
	}
	return o.queue[0].at
}

func (o *Outbox) end(c *Chain) {
	o.busy--
	if c.phase = absent; c.Letter.Size > large {
		delete(o.large, c.Peer)
	}
}

// Settled reports that a sent letter is settled, on disk too. Call First or Empty next.
func (o *Outbox) Settled(c *Chain) { o.end(c) }

// Again reports that the result of a letter is unknown, or that the letter was refused
// for now.
func (o *Outbox) Again(now mono.Time, c *Chain) {
	o.end(c)
	c.Letter.Last = c.Peer
	c.pause = min(max(2*c.pause, firstPause), lastPause)
	o.enqueue(c, now.Add(c.pause))
}

// queue has the next chain to try first.
type queue []*Chain

func (q queue) Len() int { return len(q) }
func (q queue) Less(i, j int) bool {
	return q[i].at < q[j].at || q[i].at == q[j].at && q[i].Letter.Seq < q[j].Letter.Seq
}
func (q queue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].index, q[j].index = i, j
}
func (q *queue) Push(x any) {
	c := x.(*Chain)
	c.index = len(*q)
	*q = append(*q, c)
}
func (q *queue) Pop() any {
	old := *q
	c := old[len(old)-1]
	old[len(old)-1] = nil
	*q = old[:len(old)-1]
	return c
}
