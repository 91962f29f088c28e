// Package engine is part of letters: it decides when each letter is sent, and to which peer. Programs
// that have their own storage can drive it directly. It uses no clocks, files, goroutines or locks.
//
// Letters that must arrive in order form a chain, and only the first letter of a chain can be in
// flight. A letter that is not settled is retried with exponential backoff, and immediately when a
// receiver connects.
//
// Deprecated: use package letters, which does not depend on this one. It keeps working, but gets no new features.
package engine

import (
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/zre"
)

// Parallel is the maximum number of letters in flight to one service of one peer.
const Parallel = box.Parallel

// Letter is the first unsettled letter of a chain.
type Letter struct {
	Seq     int64  // its sequence number in the store
	To      zre.ID // zero: any instance of Service
	Service string
	Last    zre.ID // the peer to which it was last sent, or zero
	Size    int
}

// Chain is a sequence of letters that arrive in order.
type Chain struct {
	Name   string
	Letter Letter
	Peer   zre.ID // the peer to send Letter to
	state  *box.Chain
}

// Outbox schedules the letters of one sender. It is not safe for concurrent use.
type Outbox struct {
	state *box.Outbox
	now   mono.Time // the most recent time passed to Ready
}

// New returns an empty outbox.
func New(id zre.ID, seed uint64) *Outbox { return &Outbox{state: box.NewOutbox(seed, 0)} }

// Has reports whether a chain has a letter.
func (o *Outbox) Has(chain string) bool { return o.state.Has(chain) }

// First sets the first unsettled letter of a chain.
func (o *Outbox) First(now mono.Time, chain string, l Letter) {
	head := box.Letter{Seq: l.Seq, To: l.To, Service: l.Service, Size: l.Size}
	if !l.Last.IsZero() {
		head.Doubts = []zre.ID{l.Last}
	}
	o.state.First(now, chain, head)
}

// Empty reports that a chain has no letters left.
func (o *Outbox) Empty(chain string) { o.state.Empty(chain) }

// Joined reports that a peer receives letters for a service. Pending letters become ready immediately.
func (o *Outbox) Joined(now mono.Time, id zre.ID, service string) { o.state.Joined(now, id, service) }

// Left reports that a peer no longer receives letters for a service. The empty string means all
// services.
func (o *Outbox) Left(id zre.ID, service string) {
	if service == "" {
		o.state.Exited(o.now, id)
		return
	}
	o.state.Left(id, service)
}

// Ready returns a chain whose letter must be sent now, or nil.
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

// Next returns the time at which Ready should be called again.
func (o *Outbox) Next() mono.Time {
	if o.state.Freed() {
		return o.now
	}
	return o.state.Next()
}

// Settled reports that a sent letter is settled, and that its state is saved. Call First or Empty next.
func (o *Outbox) Settled(c *Chain) { o.state.Settled(c.state) }

// Again schedules a retry of a letter whose result is unknown, or that was rejected temporarily.
func (o *Outbox) Again(now mono.Time, c *Chain) {
	c.Letter.Last = c.Peer
	c.state.Judge(box.InDoubt)
	o.state.Again(now, c.state)
}
