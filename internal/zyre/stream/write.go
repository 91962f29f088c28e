package stream

import (
	"cmp"
	"os"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/record"
)

const (
	// recordPayload is the most data that this implementation puts into a record, in bytes. The
	// receiver can use nothing of a record until it is complete, which matters on a slow link.
	recordPayload = 16 << 10
	// recordsPerWrite is how many records one system call carries.
	recordsPerWrite = 8
	sealBuffer      = recordsPerWrite * (recordPayload + record.MaxOverhead)
)

var sealBuffers = sync.Pool{New: func() any { return new([sealBuffer]byte) }}

// writeState is guarded by Conn.mu.
//
// A sealed record must be sent completely, even if its Write times out. So its data counts as
// written, and the rest of it becomes the backlog, which a goroutine flushes without a deadline.
// The backlog thus acts as an extension of the socket's buffer, of at most sealBuffer bytes.
type writeState struct {
	err      error // returned by all further writes; nil while they may succeed
	deadline time.Time
	backlog  []byte
	flushing bool // the goroutine of flush owns the sending side of the socket
	cut      bool // a Write was in progress when err was set, and could not finish
	ended    bool // no data follows the backlog

	isSocketEnded bool  // nothing at all follows the backlog
	total         int64 // bytes that Write was called with
	unsent        int   // bytes of the backlog that the socket has not accepted, even if it has failed
	trailer       int   // bytes of the end record and the receipt
}

// Write sends p to the peer. It blocks while the peer's application does not read. After a
// timeout, the peer receives exactly the n bytes that Write reports.
func (c *Conn) Write(p []byte) (n int, err error) {
	c.writeTurn.Lock()
	defer c.writeTurn.Unlock()
	if err := c.beginWrite(len(p)); err != nil {
		return 0, c.opError("write", err)
	}
	n, err = c.writeBatches(p)
	if err != nil {
		err = c.writeFailed(err)
	}
	return n, c.opError("write", err)
}

// beginWrite waits until there is no backlog, and returns an error if a write may not start.
func (c *Conn) beginWrite(size int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for w := &c.writes; ; c.changed.wait(&c.mu, w.deadline) {
		switch {
		case w.err != nil:
			return w.err
		case hasPassed(w.deadline):
			return os.ErrDeadlineExceeded
		case !w.flushing:
			w.total += int64(size)
			return nil
		}
	}
}

// writeBatches requires writeTurn.
func (c *Conn) writeBatches(p []byte) (n int, _ error) {
	buf := sealBuffers.Get().(*[sealBuffer]byte)
	defer sealBuffers.Put(buf)
	for n < len(p) {
		batch := p[n:min(len(p), n+recordsPerWrite*recordPayload)]
		isAccepted, err := c.send(c.seal(buf[:0], batch))
		if isAccepted {
			n += len(batch)
		}
		if err != nil {
			return n, err
		}
	}
	return n, nil
}

// seal appends the records of batch to buf.
func (c *Conn) seal(buf, batch []byte) []byte {
	for at := 0; at < len(batch); at += recordPayload {
		buf = c.records.Seal(buf, batch[at:min(len(batch), at+recordPayload)])
	}
	return buf
}

// send writes sealed to the socket. After a timeout, the rest of it is in the backlog, so it is accepted too.
func (c *Conn) send(sealed []byte) (isAccepted bool, _ error) {
	if !c.hasExactWrites {
		return c.sendInBackground(sealed)
	}
	sent, err := c.socket.Write(sealed)
	if isDeadline(err) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.flushLater(sealed[sent:])
		return true, err
	}
	return err == nil, err
}

// sendInBackground is send for a socket whose writes must never reach a deadline. Only the wait for
// the backlog does.
func (c *Conn) sendInBackground(sealed []byte) (isAccepted bool, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := &c.writes
	if w.err != nil {
		return false, w.err
	}
	for c.flushLater(sealed); w.flushing; c.changed.wait(&c.mu, w.deadline) {
		if w.err != nil || hasPassed(w.deadline) {
			return !c.released, cmp.Or(w.err, os.ErrDeadlineExceeded)
		}
	}
	if w.cut {
		return false, w.err
	}
	return true, nil
}

// writeFailed returns the error to report for a failed write to the socket.
func (c *Conn) writeFailed(err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := &c.writes
	if w.err == nil {
		if isDeadline(err) {
			return err
		}
		w.err = err
	}
	w.cut = true
	c.hasReportedFailure = true
	return w.err
}

// applyWriteDeadline updates the socket and waiting writes after a change of state. It requires mu.
func (c *Conn) applyWriteDeadline() {
	deadline := c.writes.deadline
	if c.writes.flushing {
		deadline = time.Time{}
	} else if c.writes.err != nil {
		deadline = longAgo
	}
	_ = c.socket.SetWriteDeadline(deadline) // if the socket has failed, Write reports why
	c.changed.Broadcast()
}

// flushLater copies sealed to the backlog. It requires writeTurn and mu.
func (c *Conn) flushLater(sealed []byte) {
	w := &c.writes
	if c.released {
		return
	}
	w.backlog = append(w.backlog, sealed...)
	w.unsent += len(sealed)
	if !w.flushing {
		w.flushing = true
		c.applyWriteDeadline()
		c.host.work.Go(c.flush)
	}
}

// flushTrailer is flushLater for the marks that follow the data.
func (c *Conn) flushTrailer(mark []byte) {
	c.writes.trailer += len(mark)
	c.flushLater(mark)
}

// flush sends the backlog, and then half-closes the socket if the output has ended.
func (c *Conn) flush() {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := &c.writes
	for len(w.backlog) > 0 {
		sealed := w.backlog
		w.backlog = nil
		c.mu.Unlock()
		n, err := c.socket.Write(sealed)
		c.mu.Lock()
		w.unsent -= n
		if err != nil {
			w.backlog = nil
			w.cut = true
			if w.err == nil {
				w.err = err
			}
		}
	}
	w.flushing = false
	c.applyWriteDeadline()
	if w.isSocketEnded {
		c.closeSocketWrite()
	}
}
