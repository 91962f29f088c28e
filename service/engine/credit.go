package engine

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
)

const (
	// maxCredit bounds the credit of a call that has grown, in bytes.
	maxCredit = 8 << 20
	// maxExtraCredit bounds the growth of all calls to one peer together, in bytes.
	maxExtraCredit = 16 << 20
	// creditTrips is the number of round trips that credit should last. Half of it is used before
	// the caller gives more, and the rate may double meanwhile.
	creditTrips = 4
)

// pace is what a caller measures of an answer, so that its credit can follow the link.
type pace struct {
	sent    mono.Time     // of the CALL
	moved   mono.Time     // of the last PART
	trip    time.Duration // from the CALL to the first PART, so at least a round trip
	granted mono.Time     // of the last MORE, or the first PART
	parts   bool          // a PART has arrived
	extra   int64         // bytes by which the credit has grown
}

// Moved returns when the last PART of the answer arrived; zero if none has.
func (c *Call) Moved() mono.Time { return c.pace.moved }

func (p *pace) arrived(now mono.Time) {
	p.moved = now
	if !p.parts {
		p.parts = true
		p.trip = now.Sub(p.sent)
		p.granted = now
	}
}

// grant returns the bytes of the next MORE: what the application has taken, and more if the
// credit holds the answer back.
func (e *Engine) grant(now mono.Time, c *Call) int64 {
	n := c.taken
	lasts := now.Sub(c.pace.granted).Seconds() * float64(c.window) / float64(max(n, 1))
	if e.growsCredit && lasts < creditTrips*c.pace.trip.Seconds() {
		more := min(max(c.window, 2*n), maxCredit-c.window, maxExtraCredit-c.peer.extra)
		c.window += more
		c.pace.extra += more
		c.peer.extra += more
		n += more
	}
	c.pace.granted = now
	c.left += n
	c.taken = 0
	return n
}
