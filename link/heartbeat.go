package link

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// expectTraffic sets the deadline that follows from a PING, if nothing has come since. It
// follows a Receive that may have taken any time, so the time begins with the read.
func (r *reader) expectTraffic() error {
	if r.pingTTL == 0 {
		return nil
	}
	return r.conn.netConn.SetReadDeadline(time.Now().Add(r.pingTTL))
}

// setTTL records how long the peer may be silent from now on, or 0 for no limit. RFC 37, "Connection
// Heartbeating": the time of a PING counts until anything else arrives.
func (r *reader) setTTL(ttl time.Duration) error {
	if ttl == r.pingTTL {
		return nil
	}
	r.pingTTL = ttl
	r.served = true // stops a direct read, because the deadline changes
	if ttl != 0 {
		return nil // expectTraffic sets the deadline before the next read
	}
	return r.conn.netConn.SetReadDeadline(time.Time{})
}

// pongHandler is a Handler that sends PINGs. Pong must not keep context.
type pongHandler interface{ Pong(context []byte) }

// command handles a command.
func (r *reader) command(body []byte) error {
	name, data, err := cutCommand(body)
	if err != nil {
		return err
	}
	switch string(name) {
	case cmdPing:
		ttl, context, err := parsePing(data)
		if err != nil {
			return err
		}
		if err := r.setTTL(ttl); err != nil {
			return err
		}
		r.beforePing = 0
		if r.batch != nil {
			r.beforePing = r.batch.Len()
		}
		if r.conn.pong(context) {
			r.pongQueued = true
		}
	case cmdPong:
		if h, ok := r.conn.handler.(pongHandler); ok {
			h.Pong(data)
		}
	case cmdError:
		return peerError(data)
	}
	return nil // also for commands of later versions
}

// pong queues the answer to a PING, and reports whether it did.
func (c *Conn) pong(context []byte) bool {
	var frame [shortHeader + 1 + len(cmdPong) + maxPingContext]byte
	pong := appendPong(frame[:0], context)
	c.queue.mu.Lock()
	defer c.queue.mu.Unlock()
	if !c.state.isOpen() || c.queue.outbox.pongs >= maxPongs {
		return false
	}
	c.queue.outbox.write(pong, len(pong))
	c.queue.outbox.pongs++
	return true
}

// lateKeepAlive is longer than the time between two PINGs or FILEMQ heartbeats of a low-power node.
const lateKeepAlive = 45 * time.Second

// DelayKeepAlives makes c send TCP keep-alives only after 45 s of silence. It saves traffic for a
// protocol whose own heartbeats detect a failure.
func (c *Conn) DelayKeepAlives() { tunnel.SetKeepAliveIdle(c.netConn, lateKeepAlive) }
