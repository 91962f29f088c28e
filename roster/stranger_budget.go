package roster

import (
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// The limits for nodes that present a roster. Keys are free, so strangers are counted by address.
const (
	maxStrangers     = 4       // concurrent transfers, and one for each address
	maxPresentedSize = 1 << 20 // bytes of one roster

	// All strangers together may send strangerRate bytes per second, and one address a maxStrangers-th of
	// that, after a burst of four seconds' worth. Each roster counts for at least minPresentedSize.
	strangerRate     = 128 << 10
	minPresentedSize = 32 << 10
)

var (
	errTooLarge = fmt.Errorf("it exceeds %d bytes: copy the file \"roster\" from the owner's directory to this member's", maxPresentedSize)
	errTooMany  = errors.New("too many are being received: the device will retry")
	errTooOften = errors.New("too many have arrived recently: the device will retry")
)

// strangerBudget limits the rosters that nodes outside the roster send. It is safe for concurrent use.
type strangerBudget struct {
	mu        sync.Mutex
	active    map[fairshare.Owner]bool
	total     fairshare.Meter // has one account
	byAddress fairshare.Meter
}

// take reserves the budget for a roster of size bytes. The caller must call release when it has processed it.
func (b *strangerBudget) take(now mono.Time, from netip.Addr, size int) (release func(), err error) {
	const everyone = fairshare.Owner("")
	owner := fairshare.OwnerOf(curve.Key{}, from)
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case size > maxPresentedSize:
		return nil, errTooLarge
	case b.active[owner] || len(b.active) == maxStrangers:
		return nil, errTooMany
	case now <= max(b.total.DueAt(everyone), b.byAddress.DueAt(owner)):
		return nil, errTooOften
	}
	cost := time.Duration(max(size, minPresentedSize)) * time.Second / strangerRate / fairshare.WorkDivisor
	b.total.Charge(now, everyone, cost)
	b.byAddress.Charge(now, owner, maxStrangers*cost)
	if b.active == nil {
		b.active = map[fairshare.Owner]bool{}
	}
	b.active[owner] = true
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.active, owner)
	}, nil
}
