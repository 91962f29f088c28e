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

// errReaderReleased stops reading so that another reader can continue.
var errReaderReleased = errors.New("link: another reader has taken over")

// errReadInterrupted fails a Read after InterruptRead.
var errReadInterrupted = errors.New("link: read interrupted")

// releaseReader releases the reader role, and keeps r with its partial message.
func (c *Conn) releaseReader(r *reader) {
	c.mu.Lock()
	closed := c.state.Load() == stateClosed
	if !closed {
		c.parkedReader = r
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
	r := c.parkedReader
	c.parkedReader = nil
	c.readerTaken = c.readerTaken || byReceiver && r != nil
	return r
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
		return false // takenReader belongs to another receiver
	}
	c.takenReader = r
	return true
}

// Read waits for messages, calls found, and then passes the messages to the handler. It returns
// once the handler has received a message, after InterruptRead, or when the connection closes. Only
// the caller of AcquireReader may call it.
func (c *Conn) Read(found func()) {
	r := c.takenReader
	r.onData = found
	err := r.read()
	r.onData = nil
	switch err {
	case errReaderReleased, errReadInterrupted:
	default:
		c.takenReader = nil
		go c.endReading(r, err)
	}
}

// ReleaseReader releases the reader role. It reports whether InterruptRead was called.
func (c *Conn) ReleaseReader() bool {
	r := c.takenReader
	c.takenReader = nil
	c.mu.Lock()
	c.readerTaken = false
	interrupted := c.readInterrupted
	if interrupted {
		c.readInterrupted = false
		_ = c.nc.SetReadDeadline(time.Time{}) // fails if c is closed, as reading will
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
	if c.readerTaken {
		c.readInterrupted = true
		_ = c.nc.SetReadDeadline(time.Unix(1, 0))
	}
}

// interruptedBy reports whether err ended reading because of InterruptRead.
func (c *Conn) interruptedBy(err error) bool {
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.readInterrupted
}
