package box

import (
	"container/list"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/indexheap"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	firstPause = time.Second
	lastPause  = 5 * time.Minute
	// large is the size above which the bytes of a letter count, because they occupy memory on
	// both sides.
	large = 64 << 10
	// largeBytes is the sum of large letters under way to one peer at which the next one waits. So
	// they stay below the 64 MiB that a node takes from another.
	largeBytes = 64<<20 - maxBody
	// Parallel is the number of letters that may be under way to one service of one peer.
	Parallel = 64
)

// A Letter is the head of a chain.
type Letter struct {
	Seq     int64 // its number in the file
	Key     string
	To      zre.ID // zero for any instance of Service
	Member  string // whose key the receiver must have; "" for any
	Service string
	Size    int
	Doubts  []zre.ID // peers that may have handled it, the latest last
	Prefer  zre.ID   // the peer that answered the letter before it, or zero

	crowded bool // it has waited for other large letters
}

// A Chain is a row of letters that arrive in order.
type Chain struct {
	Name   string
	Letter Letter
	Peer   zre.ID // the peer that got Letter last

	phase  phase
	pause  time.Duration
	failed []zre.ID // instances that have not taken Letter since the last pause

	at      mono.Time // when a queued chain is due
	inQueue indexheap.Place

	route route         // the route for which a parked chain waits
	place *list.Element // place of a parked chain in the list of its route
}

type phase uint8

const (
	idle    phase = iota // The chain waits for a peer to come or go.
	queued               // The chain waits for its time.
	parked               // The chain waits for the end of other letters.
	sending              // The chain waits for Settled or Again.
)

// A route is a way that only some letters may take at once. Without a peer, it stands for all
// instances of the service. Without a service, it stands for the large letters to the peer.
type route struct {
	peer    zre.ID
	service string
}

// load returns how much of the route a letter takes.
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
	idle  func(c *Chain, holder zre.ID) // is told when a chain finds no receiver

	admits func(l *Letter, peer zre.ID) bool // reports whether the key of a peer allows it to get a letter
	nameOf func(peer zre.ID) string          // needed only for letters to members

	crowded    func(c *Chain) // is told when a chain waits for other large letters
	largeBytes int

	chains map[string]*Chain
	queue  *indexheap.Heap[Chain]
	busy   map[route]int // letters under way, or the bytes of large ones
	parked map[route]*list.List
	freed  []route // routes that may have room for parked chains

	present  map[zre.ID]bool
	services map[string]*instances
}

// instances are the peers that offer a service.
type instances struct {
	ids   []zre.ID
	since mono.Time // when the first of them joined
}

// NewOutbox returns an outbox without letters. After a start or an outage, peers appear in any
// order. So a letter waits for grace after the first instance of its service has appeared,
// before it gives up on an instance that may have handled it. Large letters go to a peer one at a time.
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
		services:   map[string]*instances{},
	}
}

// Has reports whether a chain has a letter.
func (o *Outbox) Has(chain string) bool { return o.chains[chain] != nil }

// First sets the head of a chain, unless a letter of the chain is under way.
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
	o.tryAtOnce(now, c)
}

// Empty forgets a chain, unless a letter of the chain is under way.
func (o *Outbox) Empty(chain string) {
	if c := o.chains[chain]; c != nil && c.phase != sending {
		o.dequeue(c)
		delete(o.chains, chain)
	}
}

// Entered reports that a peer is connected.
func (o *Outbox) Entered(id zre.ID) { o.present[id] = true }

// Joined reports that a peer offers a service. The letters that it could take are sent at once.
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
		mayTake := c.Letter.Service == service && (c.Letter.To == id || c.Letter.To.IsZero())
		if mayTake && c.phase != sending {
			o.tryAtOnce(now, c)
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

// Exited reports that a peer is gone. Letters that it held back may go to other instances.
func (o *Outbox) Exited(now mono.Time, id zre.ID) {
	delete(o.present, id)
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

// due returns the next chain that is worth a try, or nil.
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

// Next returns when Ready may have something. Ready must have returned nil.
func (o *Outbox) Next() mono.Time {
	if c := o.queue.First(); c != nil {
		return c.at
	}
	return mono.Never
}

// Freed reports whether a letter has ended for which another one waits.
func (o *Outbox) Freed() bool {
	return slices.ContainsFunc(o.freed, func(r route) bool { return o.parked[r] != nil })
}

// hasRoom reports whether another letter may take a route.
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

// routes returns the routes that a letter takes to a peer.
func routes(l *Letter, peer zre.ID) []route {
	if l.Size > large {
		return []route{{peer, l.Service}, {peer: peer}}
	}
	return []route{{peer, l.Service}}
}

// Settled reports that the letter under way needs no other try. Call First or Empty next.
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

// Again schedules another try of the letter under way. Call Judge first. The try follows at once
// if another instance may take the letter, and otherwise after a pause that grows.
func (o *Outbox) Again(now mono.Time, c *Chain) {
	o.Settled(c)
	if o.mayMoveOn(c) {
		o.enqueue(c, now)
		return
	}
	c.failed = nil
	c.pause = min(max(2*c.pause, firstPause), lastPause)
	o.enqueue(c, now.Add(c.pause))
}

func (o *Outbox) tryAtOnce(now mono.Time, c *Chain) {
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

// dequeue makes a chain idle that is not sending.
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

// newQueue returns a heap that has the next chain to try first.
func newQueue() *indexheap.Heap[Chain] {
	sooner := func(a, b *Chain) bool { return a.at < b.at || a.at == b.at && a.Letter.Seq < b.Letter.Seq }
	return indexheap.New(sooner, func(c *Chain) *indexheap.Place { return &c.inQueue })
}
