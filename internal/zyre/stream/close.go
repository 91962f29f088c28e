package stream

import (
	"net"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// endRecordWait is how long Close and CloseWrite wait for the socket to accept the end record,
// so that it is not lost if the program exits next. With full buffers, it is sent later.
const endRecordWait = 100 * time.Millisecond

// CloseWrite ends the sending side: the peer reads io.EOF after the data that was written.
func (c *Conn) CloseWrite() error {
	c.mu.Lock()
	w := &c.writes
	if w.err == nil {
		w.err = syscall.EPIPE
		c.isFinished = true
		c.applyWriteDeadline()
	}
	err := w.err
	c.mu.Unlock()
	if err != syscall.EPIPE {
		return c.opError("close", err)
	}
	c.endOutput(true)
	return nil
}

// Close interrupts reads and writes. Written data is delivered in the background. If the stream has
// failed before that data was confirmed, and no other call has returned the failure, the error
// matches Config.ErrUnconfirmed.
func (c *Conn) Close() error {
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		return c.opError("close", net.ErrClosed)
	}
	isTakenOver := c.lingering || c.released
	isCutOff := c.reads.drain != nil && !c.writes.ended && !isTakenOver
	mayHaveReceipt := c.usesReceipts && c.hasPeerLeft // linger looks for it in the unread input
	wasAborted := c.released && !c.lingering
	isCutOffWithoutReceipt := isCutOff && !mayHaveReceipt
	hasFailed := wasAborted || isCutOffWithoutReceipt
	isLost := hasFailed && c.isUnconfirmed()
	c.hasReportedFailure = c.hasReportedFailure || isLost
	c.closed = true
	if !hasFailed && !isTakenOver {
		c.isFinished = true
	}
	if !isTakenOver {
		c.fail(net.ErrClosed)
	} else if c.reads.err != errNodeClosed {
		c.reads.err = net.ErrClosed
		c.writes.err = net.ErrClosed
	}
	c.mu.Unlock()
	switch {
	case isTakenOver:
	case isCutOff:
		c.closeCutOff()
	default:
		c.host.advance(c.slot, stageClosed)
		c.endOutput(true)
		c.mu.Lock()
		c.startLinger(c.linger)
		c.mu.Unlock()
	}
	if isLost {
		return c.opError("close", describe("the stream has failed, and its last data may not have arrived", c.host.cfg.ErrUnconfirmed))
	}
	return nil
}

// closeCutOff closes a stream whose peer has exited. Writes may have failed, so the peer must not
// read EOF. A reset ensures that, but would discard a receipt that the peer is waiting for.
func (c *Conn) closeCutOff() {
	if !c.usesReceipts {
		c.abort(net.ErrClosed)
		return
	}
	c.host.advance(c.slot, stageClosed)
	c.endOutput(false)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hasPeerLeft = true
	c.startLinger(c.linger)
}

// stop ends the stream because the node is closing. Written data is delivered, but without an end
// record: only the application knows whether it has written everything.
func (c *Conn) stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed || c.released {
		return // Close has started linger, or is about to
	}
	c.fail(errNodeClosed)
	c.startLinger(func() {
		if c.isBlind {
			c.readTurn.Lock()
			c.peek() // the peer may be waiting for a receipt
			c.readTurn.Unlock()
		}
		if wasCut := c.endOutput(false); wasCut {
			c.abort(errNodeClosed)
			return
		}
		c.linger()
	})
}

// endOutput ends the output after the backlog. If isComplete, and no Write was cut short, it sends
// an end record. Writes must fail already. It reports whether a Write was cut short.
func (c *Conn) endOutput(isComplete bool) (wasCut bool) {
	c.writeTurn.Lock()
	defer c.writeTurn.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	w := &c.writes
	if w.cut && !isComplete && !w.ended {
		return true // stop resets the connection, which a half-close must not precede
	}
	sendsEnd := !w.ended && isComplete && !w.cut
	w.ended = true
	if sendsEnd {
		c.flushTrailer(c.records.SealEnd(nil))
	}
	// After CloseWrite, the socket stays open for the receipt.
	owesReceipt := c.usesReceipts && isComplete && !w.cut && !c.closed
	if !owesReceipt {
		hasNothingToRead := !c.closed && c.usesReceipts && c.hasAllInput()
		c.endSocket(c.closed || hasNothingToRead)
	}
	if sendsEnd {
		for deadline := time.Now().Add(endRecordWait); w.flushing && !hasPassed(deadline); {
			c.changed.wait(&c.mu, deadline)
		}
	}
	return w.cut
}

func (c *Conn) closeSocketWrite() {
	if socket, ok := c.socket.(interface{ CloseWrite() error }); ok {
		_ = socket.CloseWrite() // fails only if the connection has ended
	}
}

// abort makes reads and writes fail with err, and resets the connection. It does not block.
func (c *Conn) abort(err error) {
	c.mu.Lock()
	if !c.closed && !c.lingering && !c.released {
		c.fail(err)
	}
	c.markReleased() // from here on, Close sends no end record
	c.mu.Unlock()
	tunnel.ResetOnClose(c.socket)
	c.release()
}

// markReleased records the state of the socket before it is closed. It requires mu.
func (c *Conn) markReleased() {
	c.wasUnconfirmed = c.isUnconfirmed()
	c.released = true
}

// release closes the socket, and frees the slot. Reads and writes must fail already.
func (c *Conn) release() {
	c.mu.Lock()
	c.markReleased()
	// Only a stream that the application has finished is a promise. Close reports earlier failures.
	isUnwatched := c.closed || c.host.isStopped()
	isLost := c.isFinished && isUnwatched && c.isUnconfirmed()
	c.hasReportedFailure = c.hasReportedFailure || isLost
	if d := c.reads.drain; d != nil {
		d.timer.Stop()
	}
	if c.reads.hasPeekBuffer {
		c.reads.hasPeekBuffer = false
		c.host.readAhead.Release(c.account.owner)
	}
	c.mu.Unlock()
	if isLost {
		c.host.recordLoss(c.slot)
	}
	c.nc.Close()
	c.account.close()
	c.host.free(c.slot)
}
