package link

import (
	"net"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// A writer must report progress even while a slow link takes minutes to accept a batch. Normally, it
// interrupts its write with a deadline. Where that would leave the number of bytes sent unknown, it
// writes without a deadline, in pieces that are small enough for the link. Only Close ends such a write.

const (
	// minPiece takes 8 s on a link of 4 kbit/s. Above maxPiece, larger writes save no CPU time.
	minPiece = 4 << 10
	maxPiece = 64 << 10
	// A piece may carry 1/pieceShare of the bytes sent recently. The first burst only fills the
	// socket's buffer, so it must not make the link look fast.
	pieceShare = 16

	// recentHalfLife is the time after which sent bytes count half.
	recentHalfLife = 500 * time.Millisecond
)

// recentBytes estimates the throughput of a connection, as the bytes that it has sent in about a second.
type recentBytes struct {
	count    int64
	halvedAt time.Duration // when count was last halved, since epoch
}

// at returns the count at the time now.
func (r *recentBytes) at(now time.Duration) int64 {
	if halvings := (now - r.halvedAt) / recentHalfLife; halvings > 0 {
		r.count >>= halvings
		r.halvedAt = now
	}
	return r.count
}

// writeBlocking writes the beginning of v, and returns the number of bytes written. It blocks for about
// timeout at most, unless the link has stalled and cannot be continued after a deadline.
func (c *Conn) writeBlocking(v *net.Buffers, timeout time.Duration) (int64, error) {
	if tunnel.HasExactWrites(c.netConn) {
		return c.writer.raw.wait(v, timeout)
	}
	if c.recentPieces == nil {
		c.recentPieces = &recentBytes{halvedAt: time.Since(epoch)}
	}
	piece := min(max(c.recentPieces.at(time.Since(epoch))/pieceShare, minPiece), maxPiece)
	*v = firstBytes(*v, int(piece))
	n, err := v.WriteTo(tunnel.Socket(c.netConn))
	c.recentPieces.count += n
	return n, err
}

// firstBytes shortens v, in place, to at most limit bytes.
func firstBytes(v net.Buffers, limit int) net.Buffers {
	for i := range v {
		if len(v[i]) >= limit {
			v[i] = v[i][:limit]
			return v[:i+1]
		}
		limit -= len(v[i])
	}
	return v
}
