package store

import (
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
)

// Bin contains the counts for one time step.
type Bin struct {
	Events map[zrelog.Event]int64 // nil if there are no records
	Lost   int64                  // missing records, according to the Gap records
}

const (
	// MaxSteps is the maximum number of steps of Counts.
	MaxSteps = 10_000
	// Exactly is the number of records up to which Counts is exact. Above it, Counts uses
	// per-minute totals and assumes that records are evenly distributed within each minute.
	Exactly = 1_000_000
	// Coarse is the step length from which Counts always uses per-minute totals.
	Coarse = 10 * time.Minute
)

// CheckSteps validates the arguments of Counts, for use by Store implementations. The error matches
// ErrFilter.
func CheckSteps(since, until time.Time, steps int) error {
	if steps < 1 || steps > MaxSteps {
		return fmt.Errorf("%w: %d steps, expected 1 to %d", ErrFilter, steps, MaxSteps)
	}
	if until.Sub(since) < time.Duration(steps)*time.Microsecond || until.Sub(since) >= maxSpan {
		return fmt.Errorf("%w: %d steps from %s to %s", ErrFilter, steps, since.Format(time.RFC3339Nano), until.Format(time.RFC3339Nano))
	}
	return nil
}

// maxSpan is the value at which time.Time.Sub saturates.
const maxSpan = time.Duration(1<<63 - 1)

// Minute contains the counts of one event type in one minute.
type Minute struct {
	Minute        int64 // since 1970-01-01 UTC
	Event         zrelog.Event
	Records, Lost int64
}

// Spread distributes per-minute counts over steps bins between since and until.
func Spread(since, until time.Time, steps int, minutes []Minute) []Bin {
	bins := make([]Bin, steps)
	step := int64(until.Sub(since)) / int64(steps)
	for _, m := range minutes {
		start := m.Minute*int64(time.Minute) - since.UnixNano() // nanoseconds after since
		end := start + int64(time.Minute)
		first, last := max(0, start/step), min(int64(steps), (end+step-1)/step)
		// Distribute the rest of the counts over the rest of the minute, so that rounding
		// loses none.
		records, lost := m.Records, m.Lost
		if start < 0 {
			records -= share(records, -start, end-start)
			lost -= share(lost, -start, end-start)
			start = 0
		}
		for i := first; i < last && end > start; i++ {
			here := min(end, (i+1)*step) - start
			bins[i].Add(m.Event, share(records, here, end-start))
			bins[i].Lost += share(lost, here, end-start)
			records -= share(records, here, end-start)
			lost -= share(lost, here, end-start)
			start += here
		}
	}
	return bins
}

// share returns n·part/whole, rounded. part and whole are below a minute.
func share(n, part, whole int64) int64 {
	return int64(float64(n)*float64(part)/float64(whole) + 0.5)
}

// Add counts n records of an event.
func (b *Bin) Add(e zrelog.Event, n int64) {
	if n == 0 {
		return
	}
	if b.Events == nil {
		b.Events = map[zrelog.Event]int64{}
	}
	b.Events[e] += n
}
