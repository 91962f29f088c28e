package memnet

import (
	"bytes"
	"io"
	"net"
	"slices"
	"syscall"
	"time"
)

// window is how many bytes of one direction can be written and not yet read.
const window = 256 << 10

// conn is one end of a stream.
type conn struct {
	socket
	sender
	peer     *conn
	flow     int // distinguishes the delays and losses of this direction
	accepted bool
	noLinger bool                // Close drops what has not arrived
	err      error               // why the host has forgotten the connection
	probing  bool                // a keep-alive is pending
	heardAt  time.Time           // when data last arrived over a working path
	probes   net.KeepAliveConfig // dialed connections have none by default

	in  bytes.Buffer
	eof bool
}

func (c *conn) LocalAddr() net.Addr  { return net.TCPAddrFromAddrPort(c.addr) }
func (c *conn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.peer.addr) }

func (c *conn) Read(b []byte) (int, error) {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	for {
		switch err := c.check(&c.readers); {
		case err != nil || len(b) == 0:
			return 0, err
		case c.in.Len() > 0:
			c.peer.writers.Broadcast()
			return c.in.Read(b)
		case c.eof:
			return 0, io.EOF
		case c.err != nil:
			return 0, c.err
		}
		c.wait(&c.readers)
	}
}

func (c *conn) Write(b []byte) (written int, _ error) {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	for {
		switch err := c.check(&c.writers); {
		case err != nil:
			return written, err
		case c.err != nil:
			return written, c.err
		case c.ending:
			return written, syscall.EPIPE
		}
		room := window - c.out.Len()
		if c.peer.err == nil {
			room -= c.peer.in.Len()
		}
		n := min(len(b)-written, room)
		c.out.Write(b[written : written+n])
		c.unsent += n
		c.send()
		written += n
		if written == len(b) {
			return written, nil
		}
		c.wait(&c.writers)
	}
}

// CloseWrite ends this direction after what was written.
func (c *conn) CloseWrite() error {
	c.locked(c.endStream)
	return nil
}

// Unconfirmed returns how many written bytes have not arrived, like SIOCOUTQ.
func (c *conn) Unconfirmed() (n int) {
	c.locked(func() { n = c.out.Len() })
	return n
}

// InputEnded reports whether the end of the peer's direction has arrived, like POLLRDHUP.
func (c *conn) InputEnded() (eof bool) {
	c.locked(func() { eof = c.eof })
	return eof
}

// HasFailed reports whether the host has given up the connection, like ENOTCONN from getpeername.
func (c *conn) HasFailed() (failed bool) {
	c.locked(func() { failed = c.err != nil })
	return failed
}

// SetLinger with 0 makes Close reset the connection, as for a net.TCPConn.
func (c *conn) SetLinger(seconds int) error {
	c.locked(func() { c.noLinger = seconds == 0 })
	return nil
}

// SetKeepAliveConfig is like that of a net.TCPConn, but has no defaults. A negative Count changes only Idle.
func (c *conn) SetKeepAliveConfig(config net.KeepAliveConfig) error {
	c.locked(func() {
		if config.Count < 0 {
			c.probes.Idle = config.Idle
		} else {
			c.probes = config
		}
	})
	return nil
}

func (c *conn) Close() error {
	c.locked(c.close)
	return nil
}

// close sends the rest in the background. Like TCP, it resets a connection with unread data.
func (c *conn) close() {
	if c.closed {
		return
	}
	c.closed = true
	needsReset := c.in.Len() > 0 || c.noLinger
	if c.err == nil && needsReset {
		c.abort()
	}
	c.endStream()
	c.peer.keepAlive()
	c.forgetIfDone()
}

func (c *conn) endStream() {
	c.ending = true
	c.send()
	c.wakeAll()
}

// reset breaks this end from outside. Programs notice it a moment later, each at its own time,
// so that the order of their goroutines does not matter.
func (c *conn) reset() {
	c.broken = true
	late := c.peer.host.lossDelay(c.host, c.flow, resetPacket)
	c.net.after(c.host.delay(c.host, c.flow)+late, func() { c.fail(syscall.ECONNRESET) })
}

// abort forgets the connection, and sends one reset.
func (c *conn) abort() {
	c.fail(syscall.ECONNRESET)
	late, arrives := c.resetFate()
	if !arrives {
		c.note(0, "sends a reset, which is lost", nil)
		return
	}
	c.note(late, "sends a reset", nil)
	c.net.after(c.host.delay(c.peer.host, c.flow)+late, func() {
		if c.reachesPeer() {
			c.peer.fail(syscall.ECONNRESET)
		}
	})
}

// fail makes the host forget the connection, and notifies only its own program.
func (c *conn) fail(err error) {
	if c.err != nil {
		return
	}
	c.note(0, err.Error(), nil)
	c.err = err
	c.broken = true
	c.wakeAll()
	c.peer.writers.Broadcast() // a writer that waits for room sends again, and is reset
	c.peer.keepAlive()
	c.forgetIfDone()
}

// forgetIfDone removes a connection that no fault can change anymore.
func (c *conn) forgetIfDone() {
	hasEndedCleanly := c.closed && c.peer.eof
	if c.err != nil || hasEndedCleanly {
		c.host.conns = slices.DeleteFunc(c.host.conns, func(other *conn) bool { return other == c })
	}
}
