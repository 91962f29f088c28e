package impostor

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// Heard describes how regularly one node sent beacons.
type Heard struct {
	ID      zre.ID        `json:"id"`
	Count   int           `json:"count"`
	Longest time.Duration `json:"longest"` // longest time between two beacons
	Least   time.Duration `json:"least"`   // shortest time between two beacons
}

// Beacons listens until ctx ends, and returns the beacon statistics of each node. A beacon that
// arrives on several paths counts once.
func Beacons(ctx context.Context, w Where) ([]Heard, error) {
	e := &beaconLog{last: map[zre.ID]time.Time{}}
	r, err := w.radio(e.hear)
	if err != nil {
		return nil, err
	}
	<-ctx.Done()
	_ = r.Close() // after it, hear is not called
	return e.list, nil
}

// duplicateWindow is the time within which two datagrams count as one beacon.
const duplicateWindow = 5 * time.Millisecond

type beaconLog struct {
	mu   sync.Mutex
	last map[zre.ID]time.Time // guarded by mu
	list []Heard              // guarded by mu
}

func (e *beaconLog) hear(b zre.Beacon, _ netip.Addr) {
	now := time.Now()
	e.mu.Lock()
	defer e.mu.Unlock()
	last, known := e.last[b.ID]
	gap := now.Sub(last)
	if known && gap < duplicateWindow {
		return
	}
	e.last[b.ID] = now
	for i := range e.list {
		if h := &e.list[i]; h.ID == b.ID {
			if h.Count == 1 {
				h.Longest = gap
				h.Least = gap
			}
			h.Count++
			h.Longest = max(h.Longest, gap)
			h.Least = min(h.Least, gap)
			return
		}
	}
	e.list = append(e.list, Heard{ID: b.ID, Count: 1})
}
