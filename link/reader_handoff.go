package link

import (
	"errors"
	"os"
	"time"
)

// Relief is a Handler whose receivers can read the connection themselves. A receiver
// that waits for a message gets it sooner if it reads it itself than if the reader
// goroutine reads it and wakes the receiver.
//
// A connection has one reader at a time: its goroutine, or a caller of AcquireReader. In
// between, nobody reads.
type Relief interface {
	Handler
	// Relieves reports whether a receiver wants to read the connection. The reader
	// goroutine asks after each Receive.
	Relieves() bool
	// Vacant reports that the reader goroutine has stopped. Nothing is read until
	// Conn.AcquireReader or Conn.ResumeReader, so call one of them soon, unless the
	// connection is closed.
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

// ResumeReader gives the reader's role back to a goroutine of the connection, if nobody
// has it.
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
		return false // and takenReader is another receiver's
	}
	c.takenReader = r
	return true
}

// Read waits for data and passes the messages in it to the handler, after a call of found.
// It returns when the handler has been given a message, after InterruptRead, and when the
// connection has ended. Only the caller of AcquireReader may call it.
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

// ReleaseReader frees the reader's role. It reports whether InterruptRead was called.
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

// InterruptRead makes Read return, now or when it is called next. It does nothing unless a
// caller of AcquireReader is the reader.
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
