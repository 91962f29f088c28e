package page

import (
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
)

const (
	// minDelay is the delay from which a record counts as late.
	minDelay = int64(time.Second)
	// maxDelay is the delay from which a clock is assumed to have been set instead.
	maxDelay = int64(5 * time.Minute)
	// steadyTime is how long a delay must stay the same to be attributed to the clocks.
	steadyTime = int64(5 * time.Second)
)

// clocks converts the times of records to the collector's clock. The time of arrival is not good enough, because
// records wait in their connections during a partition, or while the collector is paused.
type clocks map[run]*runClock

// A runClock compares the clock of one run with the collector's. A lag is a record's arrival minus its own time.
type runClock struct {
	leastLag int64
	offset   int64 // the lag of a record that has not waited
	// All records since the time steadySince have had about the lag steadyLag.
	steadyLag, steadySince int64
	latest                 int64 // the converted time of the last event
}

// convert sets the time of each change to when it happened. They must be in the order of their arrival.
func (k clocks) convert(arrivals []*arrival) {
	for _, a := range arrivals {
		lag := a.id.received - a.id.time
		c := k[a.id.run]
		if c == nil {
			c = &runClock{leastLag: lag, offset: lag, steadyLag: lag, steadySince: a.id.time}
			k[a.id.run] = c
		}
		c.leastLag = min(c.leastLag, lag)
		if a.id.event != zrelog.Text { // A line may state any time.
			c.observe(a.id.time, lag)
		}
		a.delay = lag - c.offset
	}
	for _, a := range arrivals {
		c := k[a.id.run]
		isLate := a.delay >= minDelay && a.delay < maxDelay && !a.id.node.IsZero()
		switch {
		case a.change.At < a.id.received: // It was replayed, and has the time of its node's clock.
			a.change.At = min(a.change.At+max(c.leastLag, 0), a.id.received)
		case isLate && a.id.event == zrelog.Text:
			a.change.IsDelayed = true
		case isLate:
			a.change.At = min(max(a.change.At-a.delay, c.latest), a.id.received)
		}
		if a.id.event != zrelog.Text {
			c.latest = a.change.At
		}
	}
}

// observe updates the offset. The lag of records that have waited together falls from one to the next.
func (c *runClock) observe(created, lag int64) {
	c.offset = min(c.offset, lag)
	if max(lag-c.steadyLag, c.steadyLag-lag) >= minDelay {
		c.steadyLag = lag
		c.steadySince = created
	} else if created-c.steadySince >= steadyTime {
		c.offset = lag
		c.steadyLag = lag
		c.steadySince = created
	}
}
