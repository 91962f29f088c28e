package stream

import (
	"errors"
	"io"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/record"
)

// readState is guarded by Conn.mu.
type readState struct {
	err      error // returned by all further reads; nil while they may succeed
	deadline time.Time
	blocked  bool   // a read of the socket is in progress
	drain    *drain // nil while the peer has a session

	total      int64     // bytes that the socket has returned
	isComplete bool      // Read has returned io.EOF
	hasEnded   bool      // the socket has returned io.EOF
	tail       inputTail // only if the stream uses receipts

	isPeeking     bool // the socket has the deadline of peek
	hasPeekBuffer bool // Conn.peeked counts toward maxReadAhead
}

// drain limits how long reads wait for a peer that has exited. Only time spent waiting counts, so
// an application that reads slowly still gets all the data that was sent.
type drain struct {
	err     error
	timeout time.Duration
	waited  time.Duration // since the last data, without the current read
	since   time.Time     // when the current read began
	timer   *time.Timer
}

// Read reads data from the peer. It returns io.EOF only if the peer's application has
// called Close or CloseWrite.
func (c *Conn) Read(p []byte) (n int, err error) {
	c.readTurn.Lock()
	defer c.readTurn.Unlock()
	if err = c.checkRead(); err == nil {
		n, err = c.input.read(p, c.records, c.readSocket)
		if errors.Is(err, record.ErrInvalid) || errors.Is(err, record.ErrTooLarge) {
			c.abort(err)
		}
	}
	if err != nil {
		c.readFailed(err)
	}
	return n, c.opError("read", err)
}

// readFailed records what an error of Read tells the application.
func (c *Conn) readFailed(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	isLocal := c.closed || c.lingering
	switch {
	case err == io.EOF:
		c.reads.isComplete = true
	case !isDeadline(err) && !isLocal:
		c.hasReportedFailure = true
	}
}

// checkRead returns the error that takes precedence over buffered data.
func (c *Conn) checkRead() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.reads.err == nil && hasPassed(c.reads.deadline) {
		return os.ErrDeadlineExceeded
	}
	return c.reads.err
}

// readSocket requires readTurn.
func (c *Conn) readSocket(p []byte) (int, error) {
	if err := c.beginRead(); err != nil {
		return 0, err
	}
	n, isFresh, err := c.receive(p)
	return n, c.endRead(p[:n], isFresh, err)
}

func (c *Conn) beginRead() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := &c.reads
	if r.err != nil {
		return r.err
	}
	r.blocked = true
	if d := r.drain; d != nil {
		d.since = time.Now()
		d.timer.Reset(d.timeout - d.waited)
	}
	return nil
}

// endRead returns the error to report for a read of the socket.
func (c *Conn) endRead(got []byte, isFresh bool, err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := &c.reads
	r.blocked = false
	if isFresh {
		c.noteInput(got, err)
	}
	if d := r.drain; d != nil {
		d.timer.Stop()
		d.waited += time.Since(d.since)
		if len(got) > 0 {
			d.waited = 0
		}
	}
	switch {
	case err == nil:
		return nil
	case r.err != nil:
		return r.err
	case err != io.EOF && !isDeadline(err):
		r.err = err // a socket reports a reset once, and EOF after that
	}
	return err
}

// noteInput records the result of a read of the socket. It requires mu.
func (c *Conn) noteInput(got []byte, err error) {
	c.reads.total += int64(len(got))
	if c.usesReceipts {
		c.reads.tail.add(got)
	}
	if err == io.EOF {
		c.reads.hasEnded = true
	}
}

// noteGoodbye records that the peer is closing.
func (c *Conn) noteGoodbye() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hasPeerSaidGoodbye = true
}

// peerLeft ends the stream of a peer that has exited, and that may still be delivering its data.
// If the stream is closed already, linger has a little time left to get its data confirmed.
func (c *Conn) peerLeft(err error) {
	c.orphan(err, c.host.cfg.Timeout)
	c.mu.Lock()
	defer c.mu.Unlock()
	isRepeated := c.hasPeerLeft // a peer can enter and exit any number of times
	c.hasPeerLeft = true
	if c.usesReceipts && !isRepeated && !c.lingering && !c.released {
		c.host.work.Go(c.confirmArrival)
	}
}

// orphan fails writes with err, and reads once they have waited for timeout without any data. It
// does nothing to a stream that is lingering.
func (c *Conn) orphan(err error, timeout time.Duration) (isLingering bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.lingering && !c.released && c.reads.drain == nil {
		c.reads.drain = &drain{err: err, timeout: timeout, since: time.Now(), timer: time.AfterFunc(timeout, c.checkDrain)}
		c.writes.err = err
		c.applyWriteDeadline()
	}
	return c.lingering
}

// checkDrain aborts the stream if the current read has waited long enough.
func (c *Conn) checkDrain() {
	c.mu.Lock()
	d := c.reads.drain
	isOverdue := c.reads.blocked && d.waited+time.Since(d.since) >= d.timeout
	c.mu.Unlock()
	if isOverdue {
		c.abort(d.err)
	}
}
