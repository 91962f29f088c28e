// Package exchange decides which member a node asks for a newer roster, and when it sends its own. It
// is the pure part of package roster: the driver verifies signatures and saves files.
package exchange

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// requestTimeout is how long to wait for a member's response before also asking another. It is
	// extended by the time needed to transfer the current roster at slowRate.
	requestTimeout = 250 * time.Millisecond
	slowRate       = 64 << 10 // bytes per second
	// catchUpTimeout is how long a new node waits for a peer's version, or for a newer roster that it has announced.
	catchUpTimeout = 10 * time.Second
	// connectingPoll is the polling interval while a peer is connecting.
	connectingPoll = 500 * time.Millisecond
)

// FirstPeerLimits is how long a new node waits for its first peer before it relies on its roster.
var FirstPeerLimits = peerwait.Limits{Base: 2 * time.Second, IfPossible: 8 * time.Second, IfConnecting: peerwait.MaxOvertime}

// Effects lists what the driver must do after an input.
type Effects struct {
	Tell      []zre.ID // peers to send a Have with the current version
	Ask       []zre.ID // peers to send a Want
	Give      []zre.ID // peers to send the roster's text
	Conflict  []zre.ID // peers that have a different roster with the same serial number
	Settled   bool     // the node's roster is up to date as far as it can tell; set only once
	Unchecked bool     // with Settled: the wait has timed out while the node was connecting
}

// Engine tracks the roster versions of one node and its peers.
type Engine struct {
	own               Version
	askTimeout        time.Duration
	peers             []*peer                 // in the order in which they entered
	lastAsk           map[curve.Key]mono.Time // when each member was last asked, since own changed
	nextAsk           mono.Time
	started           mono.Time
	firstPeerDeadline mono.Time // when a node without peers stops waiting for one
	compared          bool      // a peer has announced its version
	settled           bool
}

type peer struct {
	id      zre.ID
	key     curve.Key
	version Version // zero until the peer announces a version
	unsaved bool    // the peer could not save its roster
	asked   Version // its version when it was last asked
	awaited bool    // its response is outstanding
}

// New returns the engine for a node whose roster has the given version and size in bytes.
func New(now mono.Time, own Version, size int) *Engine {
	e := &Engine{started: now, firstPeerDeadline: now.Add(FirstPeerLimits.Base)}
	e.adopt(own, size)
	return e
}

func (e *Engine) adopt(own Version, size int) {
	e.own = own
	e.askTimeout = requestTimeout + time.Duration(size)*time.Second/slowRate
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

// Have handles a version that a peer announces.
func (e *Engine) Have(now mono.Time, id zre.ID, v Version, unsaved bool) Effects {
	p := e.find(id)
	if p == nil {
		return Effects{}
	}
	p.unsaved = unsaved
	if p.version == v {
		return Effects{}
	}
	p.version = v
	e.compared = true
	var fx Effects
	if v.Serial == e.own.Serial && v != e.own {
		fx.Conflict = []zre.ID{id}
	}
	return e.advance(now, fx)
}

// Want handles a peer's request. Every request gets a response, because peers do not retry.
func (e *Engine) Want(id zre.ID) Effects {
	if e.find(id) == nil {
		return Effects{}
	}
	return Effects{Give: []zre.ID{id}}
}

// Accepts reports whether the driver should verify a roster that a peer has sent. It returns true once
// per request.
func (e *Engine) Accepts(id zre.ID) bool {
	p := e.find(id)
	if p == nil || !p.awaited {
		return false
	}
	p.awaited = false
	return true
}

// Rejected handles a received roster that was invalid, or not newer than the node's.
func (e *Engine) Rejected(now mono.Time) Effects {
	e.nextAsk = now
	return e.advance(now, Effects{})
}

// Changed handles a newer roster that the node has adopted from a peer or from its directory. The
// driver also calls it when saving succeeds after an earlier failure.
func (e *Engine) Changed(now mono.Time, own Version, size int) Effects {
	e.adopt(own, size)
	var fx Effects
	for _, p := range e.peers {
		fx.Tell = append(fx.Tell, p.id)
	}
	return e.advance(now, fx)
}

// Tick handles the deadline that Next returned.
func (e *Engine) Tick(now mono.Time, evidence peerwait.Evidence) Effects {
	answer := peerwait.Decide(now.Sub(e.started), FirstPeerLimits, evidence)
	if answer == peerwait.Wait && now >= e.firstPeerDeadline {
		e.firstPeerDeadline = now.Add(connectingPoll - now.Sub(e.started)%connectingPoll) // the limits are multiples of it
	}
	fx := e.advance(now, Effects{})
	fx.Unchecked = fx.Settled && !e.compared && answer == peerwait.Unknown
	return fx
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
		p.asked = p.version
		p.awaited = true
		e.lastAsk[p.key] = now
		e.nextAsk = now.Add(e.askTimeout)
		fx.Ask = append(fx.Ask, p.id)
	}
	if !e.settled && now >= e.settleAt() {
		e.settled = true
		fx.Settled = true
	}
	return fx
}

// source returns the peer to ask next, or nil. Members are asked in turn, so that a member with many
// nodes cannot delay a change by announcing rosters that it never sends.
func (e *Engine) source() *peer {
	var best *peer
	bestAsk := mono.Never
	for _, p := range e.peers {
		if p.awaited || p.asked == p.version || !p.version.Supersedes(e.own) {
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
	case slices.ContainsFunc(e.peers, func(p *peer) bool { return p.version.Supersedes(e.own) }):
		return e.catchUpDeadline()
	case e.compared:
		return e.started
	case len(e.peers) > 0: // their versions will arrive soon
		return e.catchUpDeadline()
	}
	return e.firstPeerDeadline
}

// catchUpDeadline also leaves time for a first peer that enters after catchUpTimeout.
func (e *Engine) catchUpDeadline() mono.Time {
	return max(e.started.Add(catchUpTimeout), e.firstPeerDeadline)
}

// Holders groups the peers' keys by roster state. Each key appears in one list, determined by its least
// up-to-date node.
type Holders struct {
	Have    []curve.Key // has saved the node's roster
	Unsaved []curve.Key // has it in memory only
	Lack    []curve.Key // has a different roster, or has not announced a version yet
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
	h.Lack = keys(func(p *peer) bool { return p.version != e.own })
	h.Unsaved = keys(func(p *peer) bool { return p.unsaved })
	h.Have = keys(func(*peer) bool { return true })
	return h
}
