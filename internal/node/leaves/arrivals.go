package leaves

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	// stragglerTime is how long to wait for the next of the expected leaves. It covers a lost beacon.
	stragglerTime = 2500 * time.Millisecond
	// quietTime is how long to wait for further leaves in a large mesh once the expected number has
	// arrived, because that number may be an estimate.
	quietTime = 500 * time.Millisecond
	// maxWait limits the whole wait, so that peers cannot extend it forever.
	maxWait = time.Minute
)

// Arrivals decides whether a new node should expect more leaves. The zero value expects none.
type Arrivals struct {
	expected   int       // the highest number that any peer has announced
	peak       int       // the most leaves that were connected at one time
	since      mono.Time // when expected or peak first became positive
	progressAt mono.Time // when peak last grew; initially since
}

// Update records the number of leaves that a peer has announced, and the number that are connected.
func (a *Arrivals) Update(now mono.Time, announced, connected int) {
	if a.expected == 0 && a.peak == 0 {
		a.since = now
		a.progressAt = now
	}
	a.expected = max(a.expected, announced)
	if connected > a.peak {
		a.peak = connected
		a.progressAt = now
	}
}

// Expected returns the number of leaves that the node should have soon, or 0 if no more are expected.
func (a *Arrivals) Expected(now mono.Time) int {
	var until mono.Time
	switch {
	case a.peak < a.expected:
		until = max(a.since.Add(Window(a.expected)), a.progressAt.Add(stragglerTime))
	case a.peak > Few:
		until = a.progressAt.Add(quietTime)
	default:
		return 0
	}
	if now >= until.Min(a.since.Add(maxWait)) {
		return 0
	}
	return max(a.expected, a.peak)
}

// Shift extends the wait by a time during which the process did not run.
func (a *Arrivals) Shift(late time.Duration) {
	a.since = a.since.Add(late)
	a.progressAt = a.progressAt.Add(late)
}
