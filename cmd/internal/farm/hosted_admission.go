package farm

import (
	"sync"

	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// spareCalls is how many jobs of one caller may be waiting for a slot or still sending their response.
	spareCalls = 16
	// callerShares is how many callers can use their whole share of a worker's calls. Package service has the same.
	callerShares = 4
	// maxSettlingBytes limits the requests of the settling jobs that no longer count as admitted.
	maxSettlingBytes = 16 << 20
)

// admissions counts the jobs that a worker has accepted. The limit of its endpoint is much higher, because that
// includes the settling jobs, which need no slot and little memory.
type admissions struct {
	mu       sync.Mutex
	byCaller map[zyre.ID]int
	total    int

	settlingBytes int
}

// reserveSettling counts the request of a settling job, unless that exceeds maxSettlingBytes.
func (a *admissions) reserveSettling(size int) (release func(), ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.settlingBytes+size > maxSettlingBytes {
		return nil, false
	}
	a.settlingBytes += size
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.settlingBytes -= size
	}, true
}

// admit counts a job, unless that exceeds the share of its caller, or the total. release may be called twice.
func (a *admissions) admit(caller zyre.ID, share, total int) (release func(), ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byCaller[caller] >= share || a.total >= total {
		return nil, false
	}
	if a.byCaller == nil {
		a.byCaller = map[zyre.ID]int{}
	}
	a.byCaller[caller]++
	a.total++
	return sync.OnceFunc(func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.total--
		a.byCaller[caller]--
		if a.byCaller[caller] == 0 {
			delete(a.byCaller, caller)
		}
	}), true
}
