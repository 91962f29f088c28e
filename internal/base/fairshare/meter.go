package fairshare

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// An owner may cause WorkBurst of work at once, and then work for one part in WorkDivisor of the time.
const (
	WorkBurst   = 500 * time.Millisecond
	WorkDivisor = 8
)

// minSweep is the number of accounts below which a Meter keeps those that have been paid.
const minSweep = 64

// Meter paces the work that peers cause with short requests, such as searches of stored state. A cost
// is usually counted instead of timed: it is a number of steps times the CPU time of one step on a
// current server. Engines therefore stay deterministic.
//
// An account outlives the sessions of its owner, so reconnecting does not reset it. The zero Meter is
// ready for use, but not for concurrent use.
type Meter struct {
	accounts map[Owner]account
	sweepAt  int // the number of accounts at which the paid ones are removed
}

type account struct {
	paidAt      mono.Time // when the owner has its whole burst again
	hasExceeded bool      // Charge has reported that, and paidAt has not been reached since
}

// DueAt returns when more work may begin for an owner. That is in the past unless it is over its budget.
func (m *Meter) DueAt(owner Owner) mono.Time {
	return m.accounts[owner].paidAt.Add(-WorkBurst * WorkDivisor)
}

// Charge records work for an owner. It reports true when the owner goes over its budget, which the caller
// should log, and not again until the owner has had its whole burst back.
func (m *Meter) Charge(now mono.Time, owner Owner, cost time.Duration) (hasExceeded bool) {
	charged.Add(int64(cost))
	if len(m.accounts) >= m.sweepAt {
		m.sweep(now)
	}
	a := m.accounts[owner]
	if a.paidAt <= now {
		a = account{paidAt: now}
	}
	a.paidAt = a.paidAt.Add(cost * WorkDivisor)
	hasExceeded = !a.hasExceeded && a.paidAt.Sub(now) > WorkBurst*WorkDivisor
	a.hasExceeded = a.hasExceeded || hasExceeded
	m.accounts[owner] = a
	return hasExceeded
}

// sweep removes the accounts that have been paid. It builds a new map, because a map never shrinks.
func (m *Meter) sweep(now mono.Time) {
	unpaid := map[Owner]account{}
	for owner, a := range m.accounts { // in any order
		if a.paidAt > now {
			unpaid[owner] = a
		}
	}
	m.accounts = unpaid
	m.sweepAt = max(minSweep, 2*len(unpaid))
}
