package budget

import (
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
)

// MayTake reports whether an owner that holds some units of a resource may take another, while
// free units are left. Up to guaranteed, it only needs a free unit. Beyond that, it must leave as
// much as it holds, so it never gets more than half, however many nodes it runs.
func MayTake(held, guaranteed, free int) bool {
	return free > 0 && held < max(guaranteed, free)
}

// Quota counts the units of a resource, and divides them by the rule of MayTake. The zero value is
// ready, and safe for concurrent use.
type Quota struct {
	mu   sync.Mutex
	held fairshare.Ledger
}

// Take counts one of limit units for owner. It reports false, and counts nothing, if owner may not
// have it.
func (q *Quota) Take(owner fairshare.Owner, guaranteed, limit int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !MayTake(int(q.held.Held(owner)), guaranteed, limit-int(q.held.Total())) {
		return false
	}
	q.held.Add(owner, 1)
	return true
}

// Release undoes a successful Take.
func (q *Quota) Release(owner fairshare.Owner) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.held.Add(owner, -1)
}
