// Package exchange decides which member a node asks for a newer roster, and when it gives its
// own. It is part of package roster, and pure: the driver checks signatures and saves files.
package exchange

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// askTime is how long a member has for its answer before another is asked as well. The time
	// for a roster of the present size at slowRate is added.
	askTime  = 250 * time.Millisecond
	slowRate = 64 << 10 // bytes a second
	// aloneTime is how long a new node waits for its first peer before it relies on its roster.
	aloneTime = 2 * time.Second
	// behindTime is the same while the node is meeting a peer, or a peer announces a newer roster
	// and does not send it.
	behindTime = 10 * time.Second
	// meetingTime is how long a node waits before it looks again at a meeting under way.
	meetingTime = 500 * time.Millisecond
)

// Effects is what the driver has to do after an input.
type Effects struct {
	Tell     []zre.ID // peers that get a Have with the present version
	Ask      []zre.ID // peers that get a Want
	Give     []zre.ID // peers that get the text
	Conflict []zre.ID // peers that have another roster with the same serial number
	Settled  bool     // the node's roster is as new as it can know; set once
}

// Engine has the versions of one node and its peers.
type Engine struct {
	own      Version
	patience time.Duration
	peers    []*peer                 // in the order of their entry
	lastAsk  map[curve.Key]mono.Time // of the members that were asked since own changed
	nextAsk  mono.Time
	started  mono.Time
	aloneAt  mono.Time // when a node without peers stops waiting for one
	compared bool      // a peer has told its version
	settled  bool
}

type peer struct {
	id      zre.ID
	key     curve.Key
	has     Version // zero until it has told
	unsaved bool    // it could not save what it has
	asked   Version // what it had when it was last asked
	awaited bool    // its answer is missing
}

// New returns the engine of a node whose roster has that version and size in bytes.
func New(now mono.Time, own Version, size int) *Engine {
	e := &Engine{started: now, aloneAt: now.Add(aloneTime)}
	e.adopt(own, size)
	return e
}

func (e *Engine) adopt(own Version, size int) {
	e.own = own
	e.patience = askTime + time.Duration(size)*time.Second/slowRate
	e.lastAsk = map[curve.Key]mono.Time{}
	e.nextAsk = 0
}

func (e *Engine) find(id zre.ID) *peer {
	if i := slices.IndexFunc(e.peers, func(p *peer) bool { return p.id == id }); i >= 0 {
		return e.peers[i]
	}
	return nil
}

// Entered handles a new peer that exchanges rosters.
func (e *Engine) Entered(now mono.Time, id zre.ID, key curve.Key) Effects {
	e.peers = append(e.peers, &peer{id: id, key: key})
	return e.advance(now, Effects{Tell: []zre.ID{id}})
}

// Exited handles the exit of any peer.
func (e *Engine) Exited(now mono.Time, id zre.ID) Effects {
	if p := e.find(id); p != nil && p.awaited {
		e.nextAsk = now
	}
	e.peers = slices.DeleteFunc(e.peers, func(p *peer) bool { return p.id == id })
	return e.advance(now, Effects{})
}

// Have handles the version that a peer tells.
func (e *Engine) Have(now mono.Time, id zre.ID, v Version, unsaved bool) Effects {
	p := e.find(id)
	if p == nil {
		return Effects{}
	}
	p.unsaved = unsaved
	if p.has == v {
		return Effects{}
	}
	p.has = v
	e.compared = true
	var fx Effects
	if v.Serial == e.own.Serial && v != e.own {
		fx.Conflict = []zre.ID{id}
	}
	return e.advance(now, fx)
}

// Want handles a peer's request. Each gets an answer, because the peer asks no second time.
func (e *Engine) Want(id zre.ID) Effects {
	if e.find(id) == nil {
		return Effects{}
	}
	return Effects{Give: []zre.ID{id}}
}

// Accepts reports whether the driver should check a text that a peer has sent. It is true
// once for each request.
func (e *Engine) Accepts(id zre.ID) bool {
	p := e.find(id)
	if p == nil || !p.awaited {
		return false
	}
	p.awaited = false
	return true
}

// Rejected handles a text that was false, or not newer than the node's.
func (e *Engine) Rejected(now mono.Time) Effects {
	e.nextAsk = now
	return e.advance(now, Effects{})
}

// Changed handles a newer roster of the node, from a peer or from its folder. The driver also calls
// it when it has saved its roster late.
func (e *Engine) Changed(now mono.Time, own Version, size int) Effects {
	e.adopt(own, size)
	var fx Effects
	for _, p := range e.peers {
		fx.Tell = append(fx.Tell, p.id)
	}
	return e.advance(now, fx)
}

// Tick handles the deadline that Next returns. meeting says that a peer is about to enter.
func (e *Engine) Tick(now mono.Time, meeting bool) Effects {
	if meeting && now >= e.aloneAt {
		e.aloneAt = min(now.Add(meetingTime), e.started.Add(behindTime))
	}
	return e.advance(now, Effects{})
}

// Next returns when Tick is due.
func (e *Engine) Next() mono.Time {
	next := mono.Never
	if !e.settled {
		next = e.settleAt()
	}
	if e.source() != nil {
		next = min(next, e.nextAsk)
	}
	return next
}

func (e *Engine) advance(now mono.Time, fx Effects) Effects {
	if p := e.source(); p != nil && now >= e.nextAsk {
		p.asked = p.has
		p.awaited = true
		e.lastAsk[p.key] = now
		e.nextAsk = now.Add(e.patience)
		fx.Ask = append(fx.Ask, p.id)
	}
	if !e.settled && now >= e.settleAt() {
		e.settled = true
		fx.Settled = true
	}
	return fx
}

// source returns the peer to ask next, or nil. Members take turns, so that one with many nodes
// can't hold up a change by announcing rosters that it never sends.
func (e *Engine) source() *peer {
	var best *peer
	bestAsk := mono.Never
	for _, p := range e.peers {
		if p.awaited || p.asked == p.has || !p.has.Supersedes(e.own) {
			continue
		}
		last, wasAsked := e.lastAsk[p.key]
		if !wasAsked {
			return p
		}
		if last < bestAsk {
			best = p
			bestAsk = last
		}
	}
	return best
}

func (e *Engine) settleAt() mono.Time {
	switch {
	case slices.ContainsFunc(e.peers, func(p *peer) bool { return p.has.Supersedes(e.own) }):
		return e.started.Add(behindTime)
	case e.compared:
		return e.started
	case len(e.peers) > 0: // their versions are on the way
		return e.started.Add(behindTime)
	}
	return e.aloneAt
}

// Holders sorts the keys of the peers by the worst of their nodes. Each key is in one list.
type Holders struct {
	Have    []curve.Key // has the node's roster on its disk
	Unsaved []curve.Key // has it in memory only
	Lack    []curve.Key // has another, or has not told yet
}

// Holders returns which members have the node's roster.
func (e *Engine) Holders() Holders {
	listed := map[curve.Key]bool{}
	keys := func(match func(*peer) bool) (list []curve.Key) {
		for _, p := range e.peers {
			if !listed[p.key] && match(p) {
				listed[p.key] = true
				list = append(list, p.key)
			}
		}
		return list
	}
	var h Holders
	h.Lack = keys(func(p *peer) bool { return p.has != e.own })
	h.Unsaved = keys(func(p *peer) bool { return p.unsaved })
	h.Have = keys(func(*peer) bool { return true })
	return h
}
