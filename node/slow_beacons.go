package node

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// A leaf finds nodes only by their beacons. So that a long Config.Interval does not delay that, the leaf
// broadcasts requests. Anyone can forge one, so requests never make beacons more frequent than LowPowerInterval.

const (
	// slowInterval is the shortest Config.Interval that counts as slow.
	slowInterval = 5 * time.Second
	// searchTime is how long after a change a node allows for a link that does not carry packets yet. A
	// switch port with the spanning tree protocol takes up to 50 s.
	searchTime = time.Minute
	// searchTail is how long requests continue once a leaf is connected, in case another answer was lost.
	searchTail = LowPowerInterval
	// burstTime covers the repeats of one beacon in a small mesh.
	burstTime = 5 * minBeaconInterval

	// A leaf's first request waits for firstRequestDelay and its stagger. Each later one waits for
	// requestInterval and twice its stagger.
	firstRequestDelay = 100 * time.Millisecond
	requestInterval   = time.Second
	maxStagger        = 500 * time.Millisecond
)

// search is the time after a change in which a leaf requests beacons, or another node sends more of them.
type search struct {
	endsAt    mono.Time
	requestAt mono.Time     // when a leaf's next request is due
	stagger   time.Duration // random and constant, so that one of many leaves asks before the others
}

func newSearch(cfg *Config) search {
	rng := rand.New(rand.NewPCG(cfg.Seed, uint64(cfg.ID[1])<<8|uint64(cfg.ID[2])))
	return search{stagger: time.Duration(rng.Int64N(int64(maxStagger)))}
}

// noteRequest postpones the next request. Answers are broadcast, so any leaf's request serves all of them.
func (s *search) noteRequest(now mono.Time) { s.requestAt = now.Add(requestInterval + 2*s.stagger) }

func (c *Config) hasSlowBeacons() bool { return c.Interval >= slowInterval }

// promptInterval is Interval for the rules that must not slow down with the beacons. Only those that judge
// silence must.
func (c *Config) promptInterval() time.Duration {
	if c.hasSlowBeacons() {
		return LowPowerInterval
	}
	return c.Interval
}

func (c *Config) requestsBeacons() bool { return c.Beacon && c.Leaf }

// startSearch starts or extends the search.
func (e *Engine) startSearch(now mono.Time) {
	s := &e.search
	if now >= s.endsAt {
		s.requestAt = now.Add(firstRequestDelay + s.stagger)
	}
	s.endsAt = now.Add(searchTime)
	if e.cfg.requestsBeacons() {
		e.ticks.wake(s.requestAt)
	}
}

// tickSearch sends a leaf's request if one is due.
func (e *Engine) tickSearch(now mono.Time, fx *Effects) {
	s := &e.search
	if !e.cfg.requestsBeacons() || now >= s.endsAt {
		return
	}
	isConnecting := func(p *peer) bool { return !p.visible() }
	isConnected := len(e.peers.sorted) > 0 && !slices.ContainsFunc(e.peers.sorted, isConnecting)
	needsAnswer := e.cfg.hasSlowBeacons() && now < e.leaves.settledAt && !slices.ContainsFunc(e.peers.sorted, (*peer).isPromptGateway)
	if isConnected && !needsAnswer {
		s.endsAt = s.endsAt.Min(now.Add(searchTail))
	}
	if now >= s.requestAt {
		fx.RequestsBeacons = true
		s.noteRequest(now)
	}
	e.ticks.wake(s.requestAt)
}

// isPromptGateway reports whether p has entered, and was not found by a slow beacon that it happened to send. If
// it was, our requests may have been lost, so that other gateways have not answered. Only a later beacon tells
// the difference.
func (p *peer) isPromptGateway() bool {
	hasRepeated := func(b beaconAddr) bool { return b.lastAt.Sub(b.since) > burstTime }
	return p.visible() && (len(p.addrs.beacons) == 0 || slices.ContainsFunc(p.addrs.beacons, hasRepeated))
}

// heardRequest handles a request for beacons. A node whose beacons are frequent answers with its next one, which
// then reaches hosts with a different netmask too.
func (e *Engine) heardRequest(now mono.Time) {
	e.search.noteRequest(now)
	e.beaconClock.isAsked = true
	if e.cfg.sendsBeacons() && e.cfg.hasSlowBeacons() {
		e.beaconClock.advance(now, LowPowerInterval)
		e.ticks.wake(e.beaconClock.nextAt)
	}
}
