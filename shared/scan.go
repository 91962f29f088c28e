package shared

import (
	"context"
	"runtime"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
)

// The CPU time of the steps of a listing.
const (
	visitTime = 40 * time.Nanosecond  // looking at a key
	listTime  = 250 * time.Nanosecond // sorting one that is listed
)

func listingTime(visited, listed int) time.Duration {
	return time.Duration(visited)*visitTime + time.Duration(listed)*listTime
}

// scan calls f with mu held. Use it for work that is proportional to the size of the map, and pass pause to
// the machine.
func (sm *Map) scan(f func()) {
	sm.scanning.Lock()
	defer sm.scanning.Unlock()
	sm.mu.Lock()
	defer sm.mu.Unlock()
	f()
}

// pause implements engine.Pause. The caller must hold mu, for which the node may be waiting.
func (sm *Map) pause(work func()) {
	sm.mu.Unlock()
	defer sm.mu.Lock()
	runtime.Gosched() // or this goroutine would usually get mu back before a waiting one
	work()
}

// scanFor is like scan for a peer's request. It waits until the owner is within its budget, and charges it
// the cost that f returns.
func (sm *Map) scanFor(ctx context.Context, owner fairshare.Owner, f func() time.Duration) error {
	for ctx.Err() == nil {
		var wait time.Duration
		hasExceeded := false
		sm.scan(func() {
			wait = sm.readers.work.DueAt(owner).Sub(sm.now())
			if wait <= 0 {
				hasExceeded = sm.readers.work.Charge(sm.now(), owner, f())
			}
		})
		if hasExceeded {
			sm.log.Info("the nodes of one key or address list a shared map faster than their budget allows, and have to wait", "map", sm.name)
		}
		if wait <= 0 {
			return nil
		}
		_ = clock.Sleep(ctx, wait)
	}
	return ctx.Err()
}
