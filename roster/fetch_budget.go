package roster

import (
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
)

// maxFetchEntries limits each table of a fetchBudget. If one is cleared, the total rates still apply.
const maxFetchEntries = 1024

// fetchBackoff is the delay before a leaf asks the same key at the same address again.
var fetchBackoff = backoff.Policy{First: 5 * time.Second, Max: time.Hour}

// Repeats have their own rate, so that the nodes of another mesh on the network cannot delay a new gateway.
var (
	firstFetches    = rate{burst: 32, interval: 10 * time.Second}
	repeatedFetches = rate{burst: 8, interval: time.Minute}
	addressFetches  = rate{burst: 8, interval: time.Minute} // first attempts at one address
)

// A rate describes a token bucket, whose state is the time at which it is full again.
type rate struct {
	burst    int
	interval time.Duration
}

// take returns the state of a bucket after one more action, and whether that is allowed.
func (r rate) take(now, full time.Time) (next time.Time, ok bool) {
	if full.Before(now) {
		full = now
	}
	next = full.Add(r.interval)
	return next, next.Sub(now) <= time.Duration(r.burst)*r.interval
}

// fetchSource includes the address, because anyone can put a gateway's key in a beacon.
type fetchSource struct {
	key     curve.Key
	address fairshare.Owner
}

// fetchBudget limits how often a leaf dials nodes that it does not know. It is safe for concurrent use.
type fetchBudget struct {
	mu             sync.Mutex
	active         []fairshare.Owner // at most maxStrangers
	last           map[fetchSource]presentation
	byAddress      map[fairshare.Owner]time.Time
	first, repeats time.Time
}

// take reserves an attempt until release is called. It returns nil if none is allowed now.
func (b *fetchBudget) take(now time.Time, key curve.Key, at netip.Addr) (release func()) {
	from := fetchSource{key, fairshare.OwnerOf(curve.Key{}, at)}
	b.mu.Lock()
	defer b.mu.Unlock()
	if slices.Contains(b.active, from.address) || len(b.active) == maxStrangers || !b.charge(now, from) {
		return nil
	}
	b.last[from] = presentation{now, fetchBackoff.Next(b.last[from].delay)}
	b.active = append(b.active, from.address)
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.active = slices.DeleteFunc(b.active, func(other fairshare.Owner) bool { return other == from.address })
	}
}

// charge counts an attempt, unless it would exceed a rate. The caller must hold mu.
func (b *fetchBudget) charge(now time.Time, from fetchSource) bool {
	if last, isRepeat := b.last[from]; isRepeat {
		repeats, ok := repeatedFetches.take(now, b.repeats)
		if !ok || now.Sub(last.at) < last.delay {
			return false
		}
		b.repeats = repeats
		return true
	}
	first, isInTotal := firstFetches.take(now, b.first)
	own, isInShare := addressFetches.take(now, b.byAddress[from.address])
	if !isInTotal || !isInShare {
		return false
	}
	if b.last == nil || len(b.last) == maxFetchEntries {
		b.last = map[fetchSource]presentation{}
		b.byAddress = map[fairshare.Owner]time.Time{}
	}
	b.first = first
	b.byAddress[from.address] = own
	return true
}
