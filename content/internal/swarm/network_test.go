package swarm

import (
	"math/bits"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	// maxQueueDelay is the longest time that a small message waits at a busy link.
	maxQueueDelay = 100 * time.Millisecond
	// maxSegments is how many segments of one connection may wait at links. Connections therefore
	// share a link equally, and a slow receiver slows down only its own.
	maxSegments = 2
	// bufferedPieces is how many pieces a sender has buffered, and sends before a later reply.
	bufferedPieces = 2
	// initialWindow is how many bytes a new connection sends in its first round trip.
	initialWindow = 16 << 10
)

// line is one direction of a peer's link.
type line struct {
	pieceTime time.Duration // time to pass one piece; 0 if there is no limit
	free      mono.Time     // when it has passed all segments so far
}

// pass queues n bytes, and returns when they have passed. A message of 0 bytes only waits.
func (l *line) pass(now mono.Time, n int) mono.Time {
	if n == 0 {
		return min(max(l.free, now), now.Add(maxQueueDelay))
	}
	l.free = max(l.free, now).Add(l.pieceTime / time.Duration(minPiece/n))
	return l.free
}

// conn is a connection on which a client requests pieces from a server.
type conn struct {
	link           uint64 // its number in the server's share
	source         int    // its number in the client's fetch
	client, server *peer
	closed         bool
	replies        []reply
	offset         int       // bytes of the first reply that were sent
	segments       int       // number of segments that wait at links
	bytes          uint      // bytes of all pieces that were sent
	beganAt        mono.Time // when the first of them was sent
	requestedAt    mono.Time // when the last request arrives
	repliedAt      mono.Time // when the last segment has passed the client's link
}

// delay returns half of the round-trip time.
func (c *conn) delay() time.Duration { return c.client.delay + c.server.delay }

// reply is a piece, or a small message if handle is set.
type reply struct {
	piece  int
	handle func(*Effects)
}

// request sends a small message to the server.
func (w *world) request(c *conn, handle func()) {
	passed := max(c.client.up.pass(w.Now, 0), c.server.down.pass(w.Now, 0))
	c.requestedAt = max(c.requestedAt, passed.Add(c.delay()))
	w.After(c.requestedAt.Sub(w.Now), func() {
		if !c.closed && c.server.runs() {
			handle()
		}
	})
}

// answer sends a small message to the client.
func (w *world) answer(c *conn, handle func(*Effects)) {
	at := 0
	for pieces := 0; at < len(c.replies) && (pieces < bufferedPieces || c.replies[at].handle != nil); at++ {
		if c.replies[at].handle == nil {
			pieces++
		}
	}
	c.replies = slices.Insert(c.replies, at, reply{handle: handle})
	w.transmit(c)
}

// give sends a piece after the earlier ones.
func (w *world) give(c *conn, piece int) {
	c.replies = append(c.replies, reply{piece: piece})
	w.transmit(c)
}

// transmit sends the next segments of a connection.
func (w *world) transmit(c *conn) {
	for len(c.replies) > 0 && c.segments < maxSegments && !c.closed && c.server.runs() && c.client.runs() {
		r := c.replies[0]
		n := 0
		if r.handle == nil {
			n = w.segment
			c.segments++
			c.offset = (c.offset + n) % minPiece
		}
		isLast := c.offset == 0
		if isLast {
			c.replies = c.replies[1:]
		}
		if isLast && n > 0 {
			c.server.sent++
		}
		c.repliedAt = max(c.repliedAt, c.server.up.pass(w.Now, n), c.client.down.pass(w.Now, n))
		if n > 0 {
			c.repliedAt = max(c.repliedAt, w.slowStart(c))
			w.After(c.repliedAt.Sub(w.Now), func() {
				c.segments--
				w.transmit(c)
			})
		}
		w.After(c.repliedAt.Sub(w.Now)+c.delay(), func() { w.receive(c, r, isLast) })
	}
}

// slowStart counts a segment, and returns when TCP's congestion window allows it at the earliest.
func (w *world) slowStart(c *conn) mono.Time {
	if c.bytes == 0 {
		c.beganAt = w.Now
	}
	c.bytes += uint(w.segment)
	return c.beganAt.Add(2 * c.delay() * time.Duration(bits.Len(c.bytes/initialWindow)-1))
}

// receive handles a segment that has arrived at the client.
func (w *world) receive(c *conn, r reply, isLast bool) {
	if c.closed {
		return
	}
	p := c.client
	w.step(p, func(fx *Effects) {
		if r.handle != nil {
			r.handle(fx)
			return
		}
		p.fetch.Arriving(w.Now, c.source, r.piece, w.segment)
		switch {
		case !isLast:
		case c.server.lies:
			w.close(c)
		default:
			p.from[c.server.number] = true
			p.fetch.Got(w.Now, c.source, r.piece, fx)
			for _, link := range p.share.Got(r.piece) {
				w.give(w.conns[link], r.piece)
			}
		}
	})
}

// close ends a connection. Both ends notice.
func (w *world) close(c *conn) {
	c.closed = true
	c.server.share.Gone(c.link)
	w.After(c.delay(), func() {
		w.step(c.client, func(fx *Effects) { c.client.fetch.Lost(w.Now, c.source, fx) })
	})
}
