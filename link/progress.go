package link

import (
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/transport/tunnel"
)

const (
	// A ProgressHandler is called after receivingBytes, and once in receivingInterval at most.
	// So a peer that trickles single bytes makes no progress.
	receivingBytes    = 1 << 10
	receivingInterval = 50 * time.Millisecond

	// slowUnsent is how many unsent bytes the kernel keeps for a slow link. Data in the kernel can
	// no longer be replaced or counted.
	slowUnsent = 16 << 10
	// A link is slow once a write has blocked for writeStallTimeout. It is fast again when one
	// write of fastWrite bytes completes in time.
	fastWrite = 1 << 20
)

// A ProgressHandler is a Handler that is also notified of progress within a message.
type ProgressHandler interface {
	// Receiving is called on the same goroutine as Receive, when a read ends in the middle of a
	// message. Calls are at least 1 KiB apart and, within one message, at least 50 ms apart.
	Receiving(c *Conn)
}

// traffic counts the bytes of a connection after its handshake.
type traffic struct {
	read, written atomic.Int64
	roundTrip     time.Duration
}

// Moved returns the number of bytes that were received and sent. On Linux and macOS, bytes count as
// sent when the peer's TCP has acknowledged them; elsewhere, when the kernel has accepted them.
// Only the difference between two readings is meaningful.
func (c *Conn) Moved() (in, out int64) {
	return c.traffic.read.Load(), c.traffic.written.Load() - int64(c.Unconfirmed())
}

// Unconfirmed returns the number of written bytes that the peer's TCP has not acknowledged yet. It
// returns 0 on systems other than Linux and macOS.
func (c *Conn) Unconfirmed() (n int) {
	if simulated, ok := tunnel.Socket(c.nc).(interface{ Unconfirmed() int }); ok {
		return simulated.Unconfirmed()
	}
	if c.raw != nil {
		_ = c.raw.Control(func(fd uintptr) { n = unackedBytes(int(fd)) }) // fails only if it was closed
	}
	return n
}

// RoundTrip returns the round-trip time measured during the handshake.
func (c *Conn) RoundTrip() time.Duration { return c.traffic.roundTrip }

// CloseWhenFlushed is like CloseAfterFlush, but has an idle timeout instead of a deadline: it gives
// up if less than 1 KiB is sent within idleTimeout plus three round trips.
func (c *Conn) CloseWhenFlushed(idleTimeout time.Duration) {
	idleTimeout += 3 * c.RoundTrip()
	_, before := c.Moved()
	c.drain(idleTimeout, func() {
		_, sent := c.Moved()
		c.mu.Lock()
		moves := sent-before >= receivingBytes && c.state.Load() == stateDraining
		if moves {
			before = sent
			c.timer.Reset(idleTimeout)
		}
		c.mu.Unlock()
		if !moves {
			c.Close()
		}
	})
}

// countRead counts n bytes that have arrived.
func (r *reader) countRead(n int) {
	r.c.traffic.read.Add(int64(n))
	r.unnoticed = min(r.unnoticed+n, receivingBytes)
}

// noteReceiving notifies a ProgressHandler that part of a message has arrived.
func (r *reader) noteReceiving() {
	if r.unnoticed < receivingBytes || !r.midMessage() {
		return
	}
	now := time.Since(epoch)
	if r.noticedAt != 0 && now-r.noticedAt < receivingInterval {
		return
	}
	r.unnoticed = 0
	r.noticedAt = now
	if h, ok := r.c.handler.(ProgressHandler); ok && r.c.state.Load() == stateOpen {
		h.Receiving(r.c)
	}
}

// adaptKernel tunes the socket after a blocking write of n bytes. Only the writer calls it.
func (c *Conn) adaptKernel(n int64, stalled bool) {
	slow := n < fastWrite && (stalled || c.slowLink)
	if c.raw == nil || !stalled && slow == c.slowLink {
		return
	}
	c.slowLink = slow
	limit := 0 // the default of the system
	if slow {
		limit = slowUnsent
	}
	_ = c.raw.Control(func(fd uintptr) { // fails only if it was closed
		limitUnsent(int(fd), limit)
		followRoundTrip(int(fd))
	})
}
