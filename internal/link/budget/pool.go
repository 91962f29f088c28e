package budget

import (
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
)

// hoardDivisor defines hoarding: besides its largest share, an owner holds more than the limit
// divided by this number. The largest share is exempt, because one message may need the whole limit.
// With the default limits, an owner can send two messages of the largest size without hoarding.
const hoardDivisor = 4

// Pool limits the memory that connections hold for data that has partly arrived. It is safe for
// concurrent use.
//
// When the limit is exceeded, Pool evicts the share that has been stalled the longest. If some
// owners hoard, it chooses among the shares of the one that hoards the most, even if they all make
// progress. So an owner that opens more connections only loses its own.
type Pool struct {
	limit int64
	clock atomic.Uint64 // orders the progress of shares

	mu     sync.Mutex
	used   int64
	shares map[*Share]int64 // in bytes; never 0
}

// Share is the part of a Pool that one connection holds.
type Share struct {
	pool       *Pool
	owner      fairshare.Owner
	evict      func()
	progressAt atomic.Uint64 // by Pool.clock
	isClosed   bool          // guarded by Pool.mu
}

// NewPool returns a Pool of limit bytes.
func NewPool(limit int64) *Pool { return &Pool{limit: limit, shares: map[*Share]int64{}} }

// Limit returns the size of the pool in bytes.
func (p *Pool) Limit() int64 { return p.limit }

// Used returns the size of all shares in bytes.
func (p *Pool) Used() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.used
}

// NewShare returns an empty share. evict must close the connection without blocking. It is called
// at most once, by Set of any share, and the share is closed by then.
func (p *Pool) NewShare(owner fairshare.Owner, evict func()) *Share {
	return &Share{pool: p, owner: owner, evict: evict}
}

// Progress records that the connection is not stalled. So does Set, if the share was empty.
func (s *Share) Progress() { s.progressAt.Store(s.pool.clock.Add(1)) }

// Set changes the size of s, and evicts shares until all fit. That may include s.
func (s *Share) Set(bytes int64) {
	p := s.pool
	var evicted []*Share
	p.mu.Lock()
	if !s.isClosed {
		p.resize(s, bytes)
	}
	for p.used > p.limit {
		victim := p.chooseVictim()
		victim.isClosed = true
		p.resize(victim, 0)
		evicted = append(evicted, victim)
	}
	p.mu.Unlock()
	for _, victim := range evicted {
		victim.evict()
	}
}

// Close empties s, and makes Set have no effect.
func (s *Share) Close() {
	s.pool.mu.Lock()
	defer s.pool.mu.Unlock()
	s.isClosed = true
	s.pool.resize(s, 0)
}

// resize requires mu.
func (p *Pool) resize(s *Share, bytes int64) {
	before := p.shares[s]
	p.used += bytes - before
	if bytes == 0 {
		delete(p.shares, s)
		return
	}
	if before == 0 {
		s.Progress()
	}
	p.shares[s] = bytes
}

// holding summarizes the shares of one owner.
type holding struct {
	bytes   int64
	largest int64 // the size of one share
	stalest *Share
}

func (h holding) hoarded() int64 { return h.bytes - h.largest }

// chooseVictim requires mu, and at least one share.
func (p *Pool) chooseVictim() *Share {
	holdings := map[fairshare.Owner]holding{}
	for s, bytes := range p.shares {
		h := holdings[s.owner]
		holdings[s.owner] = holding{bytes: h.bytes + bytes, largest: max(h.largest, bytes), stalest: staler(h.stalest, s)}
	}
	var mostHoarded int64
	for _, h := range holdings {
		mostHoarded = max(mostHoarded, h.hoarded())
	}
	hasHoarder := mostHoarded > p.limit/hoardDivisor
	var victim *Share
	for _, h := range holdings {
		if !hasHoarder || h.hoarded() == mostHoarded {
			victim = staler(victim, h.stalest)
		}
	}
	return victim
}

// staler returns the share that has been stalled longer. a may be nil.
func staler(a, b *Share) *Share {
	if a != nil && a.progressAt.Load() < b.progressAt.Load() {
		return a
	}
	return b
}
