// Package engine is part of letters: it decides when each letter is sent, and to whom. It has no
// clock, file, goroutine or lock. It is the part of the rules of package letters that a program
// with a store of its own can drive.
//
// Letters that have to arrive in order are a chain, of which the first is on its way at
// most. What is not settled is tried again with growing pauses, and at once when a
// receiver appears.
package engine

import (
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/zre"
)

// Parallel is how many letters are under way at once to one service of one peer.
const Parallel = box.Parallel

// Letter is the first of its chain that is not settled.
type Letter struct {
	Seq     int64  // its number in the store
	To      zre.ID // zero: any instance of Service
	Service string
	Last    zre.ID // the peer that had it before; zero if none did
	Size    int
}

// Chain is letters that arrive in order.
type Chain struct {
	Name   string
	Letter Letter
	Peer   zre.ID // the peer that is to get Letter
	state  *box.Chain
}

// Outbox is the letters of one sender.
type Outbox struct {
	state *box.Outbox
	now   mono.Time // time of the latest call that had one
}

// New returns an outbox without letters.
func New(id zre.ID, seed uint64) *Outbox { return &Outbox{state: box.NewOutbox(seed, 0)} }

// Has reports whether a chain has a letter.
func (o *Outbox) Has(chain string) bool { return o.state.Has(chain) }

// First sets the first letter of a chain that is not settled.
func (o *Outbox) First(now mono.Time, chain string, l Letter) {
	head := box.Letter{Seq: l.Seq, To: l.To, Service: l.Service, Size: l.Size}
	if !l.Last.IsZero() {
		head.Doubts = []zre.ID{l.Last}
	}
	o.state.First(now, chain, head)
}

// Empty reports that a chain has no letters left.
func (o *Outbox) Empty(chain string) { o.state.Empty(chain) }

// Joined reports that a peer receives letters for a service. Waiting letters are sent at
// once.
func (o *Outbox) Joined(now mono.Time, id zre.ID, service string) { o.state.Joined(now, id, service) }

// Left reports that a peer no longer receives letters for a service, or with "" for any
// service.
func (o *Outbox) Left(id zre.ID, service string) {
	if service == "" {
		o.state.Exited(o.now, id)
		return
	}
	o.state.Left(id, service)
}

// Ready returns a chain whose letter has to be sent now, or nil.
func (o *Outbox) Ready(now mono.Time) *Chain {
	o.now = now
	c := o.state.Ready(now)
	if c == nil {
		return nil
	}
	l := Letter{Seq: c.Letter.Seq, To: c.Letter.To, Service: c.Letter.Service, Size: c.Letter.Size}
	if doubts := c.Letter.Doubts; len(doubts) > 0 {
		l.Last = doubts[len(doubts)-1]
	}
	return &Chain{Name: c.Name, Letter: l, Peer: c.Peer, state: c}
}

// Next returns when Ready may have something.
func (o *Outbox) Next() mono.Time {
	if o.state.Freed() {
		return o.now
	}
	return o.state.Next()
}

// Settled reports that a sent letter is settled, on disk too. Call First or Empty next.
func (o *Outbox) Settled(c *Chain) { o.state.Settled(c.state) }

// Again reports that the result of a letter is unknown, or that the letter was refused
// for now.
func (o *Outbox) Again(now mono.Time, c *Chain) {
	c.Letter.Last = c.Peer
	c.state.Judge(box.InDoubt)
	o.state.Again(now, c.state)
}
