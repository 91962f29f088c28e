package fleet

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/zyre"
)

// A clock outside these years has not been set: hosts without a battery start in 1970 or 1980.
const (
	firstYear = 1990
	lastYear  = 9999
)

// Moment is what a recorder knows about when something last happened. The zero value means never.
type Moment struct {
	Unix int64 `json:"time,omitempty"` // in seconds, by the recorder's clock; 0 if unknown
	// OrLater means that it may have happened after Unix: the recorder crashed, or its clock was not set.
	OrLater bool `json:"or_later,omitempty"`
	// Age is the time since then, or 0 if the recorder has restarted. It is sent, but never stored.
	Age time.Duration `json:"age,omitempty"`

	at time.Time // the moment on the monotonic clock of this process; zero if unknown
}

// wallClock returns the time of a node's host, or the zero time if its clock has not been set.
func wallClock(node *zyre.Node) time.Time { return plausible(virtual.Now(node.Network())) }

func plausible(t time.Time) time.Time {
	if year := t.UTC().Year(); year < firstYear || year > lastYear {
		return time.Time{}
	}
	return t
}

// set moves m to a time on the monotonic clock. now is the result of wallClock.
func (m *Moment) set(at, now time.Time) {
	m.at = at
	m.OrLater = true
	m.resolve(now)
}

// resolve computes Unix for a moment at which the clock was not set, and reports whether it did.
// now is the result of wallClock.
func (m *Moment) resolve(now time.Time) bool {
	if !m.OrLater || m.at.IsZero() || now.IsZero() {
		return false
	}
	m.Unix = now.Add(-time.Since(m.at)).Unix()
	m.OrLater = false
	return true
}

func (m Moment) stored() Moment { return Moment{Unix: m.Unix, OrLater: m.OrLater} }

func (m Moment) sent() Moment {
	if !m.at.IsZero() {
		m.Age = max(time.Since(m.at), 1)
	}
	return m
}

// receive undoes sent. If the recorder's clock is not set, the caller's takes its place.
func (m *Moment) receive(now time.Time) {
	if m.Age > 0 {
		m.at = time.Now().Add(-m.Age)
	}
	m.resolve(now)
}

// Time returns the moment, or the zero time if it is unknown.
func (m Moment) Time() time.Time { return plausible(time.Unix(m.Unix, 0).UTC()) }

// HasHappened reports whether there is such a moment, even if its time is unknown.
func (m Moment) HasHappened() bool { return m.Unix != 0 || m.OrLater }

// isComparable reports whether isAfter needs no wall clock.
func (m Moment) isComparable(other Moment) bool { return !m.at.IsZero() && !other.at.IsZero() }

// isAfter compares the moments of two recorders. It uses their wall clocks only if one has restarted since.
func (m Moment) isAfter(other Moment) bool {
	if m.isComparable(other) {
		return m.at.After(other.at)
	}
	return m.Unix > other.Unix || !other.HasHappened()
}
