package link

import (
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/tunnel"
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
	read, written atomic.Int64  // as on the wire, so with headers and encryption
	roundTrip     time.Duration // measured during the handshake; never changes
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
	if simulated, ok := tunnel.Socket(c.netConn).(interface{ Unconfirmed() int }); ok && !tunnel.IsPortable {
		return simulated.Unconfirmed()
	}
	if c.descriptor != nil {
		_ = c.descriptor.Control(func(fd uintptr) { n = unackedBytes(int(fd)) }) // fails only if it was closed
	}
	return n
}

// RoundTrip returns the round-trip time measured during the handshake.
func (c *Conn) RoundTrip() time.Duration { return c.traffic.roundTrip }

// CloseWhenFlushed is like CloseAfterFlush, but has an idle timeout instead of a deadline: it closes
// the connection if less than 1 KiB is sent within idleTimeout plus three round trips.
func (c *Conn) CloseWhenFlushed(idleTimeout time.Duration) {
	idleTimeout += 3 * c.RoundTrip()
	_, before := c.Moved()
	c.drain(idleTimeout, func() {
		_, sent := c.Moved()
		c.mu.Lock()
		progressed := sent-before >= receivingBytes && c.state.isDraining()
		if progressed {
			before = sent
			c.mu.closing.timer.Reset(idleTimeout)
		}
		c.mu.Unlock()
		if !progressed {
			c.Close()
		}
	})
}

// receivingPacer keeps the calls of ProgressHandler.Receiving apart, in bytes and in time.
type receivingPacer struct {
	bytes  int           // what has arrived since the last call; at most receivingBytes
	lastAt time.Duration // the time of that call, since epoch; 0 before the first
}

func (p *receivingPacer) count(n int)     { p.bytes = min(p.bytes+n, receivingBytes) }
func (p *receivingPacer) hasEnough() bool { return p.bytes >= receivingBytes }

// allow reports whether the last call was long enough ago, and records a call if so.
func (p *receivingPacer) allow(now time.Duration) bool {
	if p.lastAt != 0 && now-p.lastAt < receivingInterval {
		return false
	}
	*p = receivingPacer{lastAt: now}
	return true
}

// countRead counts n bytes that have arrived.
func (r *reader) countRead(n int) {
	r.conn.traffic.read.Add(int64(n))
	r.receiving.count(n)
}

// noteReceiving notifies a ProgressHandler that part of a message has arrived.
func (r *reader) noteReceiving() {
	if !r.receiving.hasEnough() || !r.midMessage() {
		return
	}
	if !r.receiving.allow(time.Since(epoch)) {
		return
	}
	if h, ok := r.conn.handler.(ProgressHandler); ok && r.conn.state.Load() == stateOpen {
		h.Receiving(r.conn)
	}
}

// adaptKernel tunes the socket after a blocking write of n bytes. Only the writer calls it.
func (c *Conn) adaptKernel(n int64, stalled bool) {
	hasStalled := stalled || c.isSlowLink
	slow := hasStalled && n < fastWrite
	needsTuning := stalled || slow != c.isSlowLink
	if c.descriptor == nil || !needsTuning {
		return
	}
	c.isSlowLink = slow
	limit := 0 // the default of the system
	if slow {
		limit = slowUnsent
	}
	_ = c.descriptor.Control(func(fd uintptr) { // fails only if it was closed
		limitUnsent(int(fd), limit)
		followRoundTrip(int(fd))
	})
}
