// Package loglimit rate-limits repeated log lines, so that a broken network or peer does not fill a disk.
package loglimit

import (
	"cmp"
	"time"
)

const (
	window    = time.Minute // between two lines of one kind
	windowMax = time.Hour   // while lines keep coming, the window doubles up to this limit
	maxKinds  = 1024        // kinds remembered; others are dropped until one has been quiet
)

// A Limiter allows a burst of Burst lines of each kind, and then one per window. It is not safe for concurrent use.
type Limiter[Kind comparable] struct {
	Burst  int           // if zero, 1
	Window time.Duration // if zero, a minute that doubles while the lines keep coming
	rates  map[Kind]*rate
}

type rate struct {
	since      time.Time
	window     time.Duration
	remaining  int // how many more are allowed in this window
	suppressed int
}

func (r *rate) expired(now time.Time) bool { return now.Sub(r.since) >= r.window }

// Allow reports whether a line of that kind may be logged, and how many were suppressed
// since the last one.
func (l *Limiter[Kind]) Allow(kind Kind, now time.Time) (suppressed int, ok bool) {
	r := l.rates[kind]
	if r == nil {
		if r = l.add(kind, now); r == nil {
			return 0, false
		}
	}
	if r.expired(now) {
		if r.suppressed > 0 {
			r.window = cmp.Or(l.Window, min(2*r.window, windowMax))
			r.remaining = 1
		} else {
			r.window = cmp.Or(l.Window, window)
			r.remaining = max(l.Burst, 1)
		}
		r.since = now
	}
	if r.remaining == 0 {
		r.suppressed++
		return 0, false
	}
	r.remaining--
	suppressed = r.suppressed
	r.suppressed = 0
	return suppressed, true
}

// add returns the rate of a new kind, or nil if there is no room.
func (l *Limiter[Kind]) add(kind Kind, now time.Time) *rate {
	if len(l.rates) == maxKinds {
		for k, r := range l.rates {
			if r.expired(now) {
				delete(l.rates, k)
			}
		}
		if len(l.rates) == maxKinds {
			return nil
		}
	}
	if l.rates == nil {
		l.rates = map[Kind]*rate{}
	}
	r := &rate{}
	l.rates[kind] = r
	return r
}
