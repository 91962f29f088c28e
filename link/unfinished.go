package link

import (
	"fmt"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// Opening limits the size of a peer's messages until the peer has introduced itself, as with HELLO
// in ZRE. It may be shared by any number of connections.
type Opening struct {
	// Message is the maximum message size, in bytes, until the peer has introduced itself.
	Message int64
	// Ends reports whether a message with this first frame introduces the peer. After that message,
	// Limits.Message applies. If Ends is nil, no message does. head is valid only during the call.
	Ends func(head []byte) bool
}

// Budget limits the total memory used by partially received messages on all connections that share
// it. When it is exceeded, the connection whose message has been stalled the longest is closed.
// But a peer that holds more than a quarter of the limit besides its largest message loses its own
// connections first. A peer is a key, or an address without Curve.
type Budget budget.Pool

const (
	// smallUnfinished is the part of a message that no Budget counts, in bytes.
	smallUnfinished = 16 << 10
	// progressStep is how much of a message has to arrive to count as progress, in
	// bytes: a peer that sends a byte now and then makes none.
	progressStep = 64 << 10
)

// NewBudget returns a Budget of limit bytes. The limit must be at least the size of the largest
// message.
func NewBudget(limit int64) *Budget { return (*Budget)(budget.NewPool(limit)) }

// unfinishedShare returns the part of its Budget that c holds. Only the reader may call it.
func (c *Conn) unfinishedShare() *budget.Share {
	if c.reading.budgetShare == nil {
		pool := (*budget.Pool)(c.budget)
		c.reading.budgetShare = pool.NewShare(fairshare.OwnerOf(c.PeerKey(), tunnel.SocketAddr(c.netConn)), func() {
			c.abort(fmt.Errorf("%w: limit %d bytes", ErrUnfinished, pool.Limit()))
		})
	}
	return c.reading.budgetShare
}

// noteUnfinished reports the size of the reader's partial message to the Budget.
func (r *reader) noteUnfinished() {
	if r.conn.budget == nil {
		return
	}
	// A large record counts like a message of its size. The two are not added, because a Budget
	// that has room for the largest message must be enough to receive it.
	n := max(r.dec.kept(), min(int64(r.record.size), r.conn.limits.message))
	if n < smallUnfinished {
		n = 0
	}
	if n == r.budgeted {
		return
	}
	if r.budgeted == 0 {
		r.sinceProgress = 0
	}
	r.budgeted = n
	r.conn.unfinishedShare().Set(n)
}

// noteProgress counts n bytes that have arrived of a large message.
func (r *reader) noteProgress(n int) {
	if r.budgeted == 0 {
		return
	}
	r.sinceProgress += n
	if r.sinceProgress >= progressStep {
		r.sinceProgress = 0
		r.conn.reading.budgetShare.Progress()
	}
}

// EndOpening lifts the limits of Config.Opening for a peer that is known already. It must
// be called before Start.
func (c *Conn) EndOpening() { c.reading.opening = nil }
