package link

import (
	"errors"
	"os"
	"time"
)

// Relief is a Handler that lets application goroutines read the connection themselves. This lowers
// latency, because the reader goroutine does not have to wake the goroutine that is waiting for a
// message.
//
// At most one goroutine holds a connection's reader role at a time: the reader goroutine, or a
// caller of AcquireReader. While the role is free, the connection is not read.
type Relief interface {
	Handler
	// Relieves reports whether a receiver wants to read the connection. The reader goroutine calls
	// it after each Receive.
	Relieves() bool
	// Vacant is called when the reader goroutine has stopped. Nothing is read until
	// Conn.AcquireReader or Conn.ResumeReader, so call one of them soon, unless the connection is
	// closed.
	Vacant()
}

// readerRole is the right to read a connection, which one goroutine has at a time. Guarded by
// Conn.mu.
type readerRole struct {
	parked        *reader // the reader to continue with; nil unless the role is free
	isAcquired    bool    // a caller of AcquireReader has the role; parked is then nil
	isInterrupted bool    // InterruptRead has set a read deadline in the past; implies isAcquired
}

// acquire takes the role and returns its reader, or nil if it is not free.
func (role *readerRole) acquire(byReceiver bool) *reader {
	r := role.parked
	role.parked = nil
	if r != nil && byReceiver {
		role.isAcquired = true
	}
	return r
}

// endAcquisition records that the caller of AcquireReader has finished, and reports whether it was
// interrupted.
func (role *readerRole) endAcquisition() (wasInterrupted bool) {
	wasInterrupted = role.isInterrupted
	role.isAcquired = false
	role.isInterrupted = false
	return wasInterrupted
}

// errReaderReleased stops reading so that another reader can continue.
var errReaderReleased = errors.New("link: another reader has taken over")

// errReadInterrupted fails a Read after InterruptRead.
var errReadInterrupted = errors.New("link: read interrupted")

// releaseReader releases the reader role, and keeps r with its partial message.
func (c *Conn) releaseReader(r *reader) {
	c.mu.Lock()
	closed := c.state.isClosed()
	if !closed {
		c.mu.readerRole.parked = r
	}
	c.mu.Unlock()
	if closed {
		go c.readOn(r) // reports why it was closed
	}
}

// acquireReader acquires the reader role, and returns nil if it is not free.
func (c *Conn) acquireReader(byReceiver bool) *reader {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mu.readerRole.acquire(byReceiver)
}

// ResumeReader restarts the connection's reader goroutine, if the reader role is free.
func (c *Conn) ResumeReader() {
	if r := c.acquireReader(false); r != nil {
		go c.readOn(r)
	}
}

// AcquireReader makes the caller the reader until ReleaseReader. It reports false if there
// is another reader.
func (c *Conn) AcquireReader() bool {
	r := c.acquireReader(true)
	if r == nil {
		return false // reading.acquired belongs to another receiver
	}
	c.reading.acquired = r
	return true
}

// Read waits for messages, calls found, and then passes the messages to the handler. It returns
// once the handler has received a message, after InterruptRead, or when the connection closes. Only
// the caller of AcquireReader may call it.
func (c *Conn) Read(found func()) {
	r := c.reading.acquired
	r.onData = found
	err := r.read()
	r.onData = nil
	switch err {
	case errReaderReleased, errReadInterrupted:
	default:
		c.reading.acquired = nil
		go c.endReading(r, err)
	}
}

// ReleaseReader releases the reader role. It reports whether InterruptRead was called.
func (c *Conn) ReleaseReader() bool {
	r := c.reading.acquired
	c.reading.acquired = nil
	c.mu.Lock()
	interrupted := c.mu.readerRole.endAcquisition()
	if interrupted {
		_ = c.netConn.SetReadDeadline(time.Time{}) // fails if c is closed, as reading will
	}
	c.mu.Unlock()
	if r != nil {
		c.releaseReader(r)
	}
	return interrupted
}

// InterruptRead makes the current or next call to Read return. It does nothing unless a caller of
// AcquireReader is the reader.
func (c *Conn) InterruptRead() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.readerRole.isAcquired {
		c.mu.readerRole.isInterrupted = true
		_ = c.netConn.SetReadDeadline(time.Unix(1, 0))
	}
}

// interruptedBy reports whether err ended reading because of InterruptRead.
func (c *Conn) interruptedBy(err error) bool {
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mu.readerRole.isInterrupted
}
