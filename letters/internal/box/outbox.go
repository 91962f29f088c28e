package box

import (
	"container/list"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// largeThreshold is the size above which letters in flight are also limited by their bytes,
	// because they occupy memory on both sides.
	largeThreshold = 64 << 10
	// largeBytes is the total size of large letters in flight to one peer at which the next one must
	// wait. It keeps them below the 64 MiB that a node accepts from one peer.
	largeBytes = 64<<20 - maxBody
	// Parallel is the maximum number of letters in flight to one service of one peer.
	Parallel = 64
)

// retryBackoff is the delay before a letter is sent again.
var retryBackoff = backoff.Policy{First: time.Second, Max: 5 * time.Minute}

// A Letter is the head of a chain.
type Letter struct {
	Seq     int64 // its sequence number in the file
	Key     string
	To      zre.ID // zero for any instance of Service
	Member  string // the member that must receive it; "" for any
	Service string
	Size    int
	Doubts  []zre.ID // peers that may have handled it, most recent last
	Prefer  zre.ID   // the peer that acknowledged the previous letter, or zero

	crowded bool // it has waited for other large letters
}

// A Chain is a sequence of letters that arrive in order.
type Chain struct {
	Name   string
	Letter Letter
	Peer   zre.ID // the peer to which Letter was last sent

	phase  phase
	pause  time.Duration
	failed []zre.ID // instances that have failed since the last backoff

	at      mono.Time // when a queued chain is due
	inQueue mono.HeapPlace

	route route         // the route for which a parked chain waits
	place *list.Element // place of a parked chain in the list of its route
}

type phase uint8

const (
	idle    phase = iota // The chain waits for a peer to connect or leave.
	queued               // The chain waits for its deadline.
	parked               // The chain waits for other letters to finish.
	sending              // The chain waits for Settled or Again.
)

// A route is a destination with a limit on the letters in flight. If peer is zero, it covers all
// instances of the service. If service is empty, it covers the large letters to the peer.
type route struct {
	peer    zre.ID
	service string
}

// load returns how much of the route's capacity a letter uses.
func (r route) load(l *Letter) int {
	if r.isForLarge() {
		return l.Size
	}
	return 1
}

func (r route) isForLarge() bool { return r.service == "" }

// Outbox decides when the head of each chain is sent, and to whom.
type Outbox struct {
	rng   *rand.Rand
	grace time.Duration
	idle  func(c *Chain, holder zre.ID) // called when a chain has no receiver

	admits func(l *Letter, peer zre.ID) bool // reports whether a peer is authorized to receive a letter
	nameOf func(peer zre.ID) string          // needed only for letters to members

	crowded    func(c *Chain) // called when a chain waits for other large letters
	largeBytes int

	chains map[string]*Chain
	queue  *mono.Heap[Chain]
	busy   map[route]int // letters in flight, or the bytes of large ones
	parked map[route]*list.List
	freed  []route // routes that may have room for parked chains

	present  map[zre.ID]bool
	stopping map[zre.ID]bool
	services map[string]*instances
}

// instances are the peers that offer a service.
type instances struct {
	ids   []zre.ID
	since mono.Time // when the first of them joined
}

// NewOutbox returns an empty outbox. After a start or an outage, peers connect in any order. A letter
// therefore waits for an instance that may have handled it until grace has passed since the first
// instance of its service appeared. By default, large letters are sent to a peer one at a time.
func NewOutbox(seed uint64, grace time.Duration) *Outbox {
	return &Outbox{
		rng:        rand.New(rand.NewPCG(seed, 2)),
		grace:      grace,
		idle:       func(*Chain, zre.ID) {},
		crowded:    func(*Chain) {},
		admits:     func(*Letter, zre.ID) bool { return true },
		largeBytes: 1,
		chains:     map[string]*Chain{},
		queue:      newQueue(),
		busy:       map[route]int{},
		parked:     map[route]*list.List{},
		present:    map[zre.ID]bool{},
		stopping:   map[zre.ID]bool{},
		services:   map[string]*instances{},
	}
}

// Has reports whether a chain has a letter.
func (o *Outbox) Has(chain string) bool { return o.chains[chain] != nil }

// First sets the head of a chain, unless a letter of the chain is in flight.
func (o *Outbox) First(now mono.Time, chain string, l Letter) {
	c := o.chains[chain]
	if c == nil {
		c = &Chain{Name: chain}
		o.chains[chain] = c
	}
	if c.phase == sending || c.Letter.Seq == l.Seq {
		return
	}
	c.Letter = l
	o.retryNow(now, c)
}

// Empty forgets a chain, unless a letter of the chain is in flight.
func (o *Outbox) Empty(chain string) {
	if c := o.chains[chain]; c != nil && c.phase != sending {
		o.dequeue(c)
		delete(o.chains, chain)
	}
}

// Entered reports that a peer is connected.
func (o *Outbox) Entered(id zre.ID) { o.present[id] = true }

// Joined reports that a peer offers a service. Letters that it could receive are tried immediately.
func (o *Outbox) Joined(now mono.Time, id zre.ID, service string) {
	in := o.services[service]
	if in == nil {
		in = &instances{since: now}
		o.services[service] = in
	}
	if !slices.Contains(in.ids, id) {
		in.ids = append(in.ids, id)
	}
	for _, c := range o.chains { // in any order
		if c.Letter.Service != service {
			continue
		}
		mayTake := c.Letter.To == id || c.Letter.To.IsZero()
		if mayTake && c.phase != sending {
			o.retryNow(now, c)
		}
	}
}

// Left reports that a peer has stopped offering a service.
func (o *Outbox) Left(id zre.ID, service string) {
	in := o.services[service]
	if in == nil {
		return
	}
	in.ids = without(in.ids, id)
	if len(in.ids) == 0 {
		delete(o.services, service)
	}
}

// Exited reports that a peer has disconnected. Letters that were waiting for it may go to other
// instances.
func (o *Outbox) Exited(now mono.Time, id zre.ID) {
	delete(o.present, id)
	delete(o.stopping, id)
	for service := range o.services { // in any order
		o.Left(id, service)
	}
	for _, c := range o.chains { // in any order
		if c.phase != sending && slices.Contains(c.Letter.Doubts, id) {
			o.enqueue(c, now)
		}
	}
}

// Ready returns a chain whose head is to be sent to its Peer now, or nil.
func (o *Outbox) Ready(now mono.Time) *Chain {
	for c := o.due(now); c != nil; c = o.due(now) {
		o.dequeue(c)
		if o.dispatch(now, c) {
			return c
		}
	}
	return nil
}

// due returns the next chain to try, or nil.
func (o *Outbox) due(now mono.Time) *Chain {
	for len(o.freed) > 0 {
		r := o.freed[0]
		if waiting := o.parked[r]; waiting != nil && o.hasRoom(r) {
			return waiting.Front().Value.(*Chain)
		}
		o.freed = o.freed[1:]
	}
	if c := o.queue.First(); c != nil && c.at <= now {
		return c
	}
	return nil
}

// Next returns when Ready should be called again. The last call of Ready must have returned nil.
func (o *Outbox) Next() mono.Time {
	if c := o.queue.First(); c != nil {
		return c.at
	}
	return mono.Never
}

// hasRoom reports whether a route has capacity for another letter.
func (o *Outbox) hasRoom(r route) bool {
	switch {
	case r.isForLarge():
		return o.busy[r] < o.largeBytes
	case r.peer.IsZero():
		ids := o.instancesOf(r.service)
		return len(ids) == 0 || slices.ContainsFunc(ids, func(id zre.ID) bool { return o.hasRoom(route{id, r.service}) })
	}
	return o.busy[r] < Parallel
}

// routes returns the routes that a letter to peer occupies.
func routes(l *Letter, peer zre.ID) []route {
	if l.Size > largeThreshold {
		return []route{{peer, l.Service}, {peer: peer}}
	}
	return []route{{peer, l.Service}}
}

// Settled reports that the letter in flight needs no retry. Call First or Empty next.
func (o *Outbox) Settled(c *Chain) {
	c.phase = idle
	for _, r := range routes(&c.Letter, c.Peer) {
		o.busy[r] -= r.load(&c.Letter)
		if o.busy[r] == 0 {
			delete(o.busy, r)
		}
		o.freed = append(o.freed, r)
	}
	o.freed = append(o.freed, route{service: c.Letter.Service})
}

// Again schedules a retry of the letter in flight. Call Judge first. The retry is immediate if another
// instance may receive the letter, and otherwise uses exponential backoff.
func (o *Outbox) Again(now mono.Time, c *Chain) {
	o.Settled(c)
	if o.hasUntriedInstance(c) {
		o.enqueue(c, now)
		return
	}
	c.failed = nil
	c.pause = retryBackoff.Next(c.pause)
	o.enqueue(c, now.Add(c.pause))
}

func (o *Outbox) retryNow(now mono.Time, c *Chain) {
	c.pause = 0
	c.failed = nil
	o.enqueue(c, now)
}

func (o *Outbox) enqueue(c *Chain, at mono.Time) {
	o.dequeue(c)
	c.phase = queued
	c.at = at
	o.queue.Put(c)
}

func (o *Outbox) park(c *Chain, r route) {
	if o.parked[r] == nil {
		o.parked[r] = list.New()
	}
	c.phase = parked
	c.route = r
	c.place = o.parked[r].PushBack(c)
	if r.isForLarge() {
		o.crowded(c)
	}
}

// dequeue makes a chain idle. The chain must not be sending.
func (o *Outbox) dequeue(c *Chain) {
	switch c.phase {
	case queued:
		o.queue.Remove(c)
	case parked:
		waiting := o.parked[c.route]
		waiting.Remove(c.place)
		if waiting.Len() == 0 {
			delete(o.parked, c.route)
		}
	}
	c.phase = idle
}

// newQueue returns a heap of chains, ordered by when they are due.
func newQueue() *mono.Heap[Chain] {
	sooner := func(a, b *Chain) bool {
		if a.at != b.at {
			return a.at < b.at
		}
		return a.Letter.Seq < b.Letter.Seq
	}
	return mono.NewHeap(sooner, func(c *Chain) *mono.HeapPlace { return &c.inQueue })
}
