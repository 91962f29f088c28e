// Package backoff computes the delays of an exponential backoff. It reads no clock and keeps no state, so
// engines can use it too.
package backoff

import "time"

// A Policy is a delay that doubles from First up to Max.
type Policy struct{ First, Max time.Duration }

// Next returns the delay that follows previous, which is 0 if there was none.
func (p Policy) Next(previous time.Duration) time.Duration {
	return min(max(2*previous, p.First), p.Max)
}

// After returns the delay that follows the given number of earlier ones.
func (p Policy) After(earlier int) time.Duration {
	delay := p.Next(0)
	for range earlier {
		delay = p.Next(delay)
	}
	return delay
}
