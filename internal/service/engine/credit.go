package engine

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	// maxCredit is the size, in bytes, to which the flow control window of a call can grow.
	maxCredit = 8 << 20
	// maxExtraCredit limits the growth of all calls to one peer together, in bytes.
	maxExtraCredit = 16 << 20
	// creditRoundTrips is the number of round trips that credit should last. Half of it is used before
	// the caller gives more, and the rate may double meanwhile.
	creditRoundTrips = 4
)

// pace holds a caller's measurements of an answer, which adapt its credit to the link.
type pace struct {
	progressAt mono.Time     // when the last PART arrived
	rtt        time.Duration // from the CALL to the first PART, so at least a round trip
	granted    mono.Time     // time of the last MORE, or of the first PART
	parts      bool          // a PART has arrived
	extra      int64         // bytes by which the credit has grown
}

// Moved returns when the last PART of the answer arrived; zero if none has. The time in which the call waits
// for further instances to appear counts as progress too.
func (c *Call) Moved() mono.Time {
	at := max(c.pace.progressAt, c.heldUntil)
	for _, a := range c.earlier {
		at = max(at, a.pace.progressAt)
	}
	return at
}

func (p *pace) arrived(now, sentAt mono.Time) {
	p.progressAt = now
	if !p.parts {
		p.parts = true
		p.rtt = now.Sub(sentAt)
		p.granted = now
	}
}

// open grants a call its initial credit. Even if other calls have used up the peer's limit, it gets
// enough for one PART, so idle or unread calls cannot block others.
func (e *Engine) open(c *Call) {
	c.pace = pace{}
	c.window = min(partSize, e.cfg.Limits.Credit)
	c.share = 0
	c.taken = 0
	e.widen(c)
	c.creditLeft = c.window
}

// widen gives a call its full credit if its peer has room. It returns the bytes added.
func (e *Engine) widen(c *Call) int64 {
	full := e.cfg.Limits.Credit
	if c.share > 0 || c.peer.credit+full > e.cfg.Limits.PeerCredit {
		return 0
	}
	added := max(full-(c.window-c.pace.extra), 0) // Configure may have lowered the limit.
	c.share = full
	c.peer.credit += full
	c.window += added
	return added
}

// grant returns the bytes of the next MORE: the amount that the application has consumed, plus an
// increase if the credit is limiting throughput.
func (e *Engine) grant(now mono.Time, c *Call) int64 {
	lasts := now.Sub(c.pace.granted).Seconds() * float64(c.window) / float64(max(c.taken, 1))
	n := c.taken + e.widen(c)
	if e.growsCredit && lasts < creditRoundTrips*c.pace.rtt.Seconds() {
		more := min(max(c.window, 2*c.taken), maxCredit-c.window, maxExtraCredit-c.peer.extra)
		more = max(more, 0)
		c.window += more
		c.pace.extra += more
		c.peer.extra += more
		n += more
	}
	c.pace.granted = now
	c.creditLeft += n
	c.taken = 0
	return n
}
