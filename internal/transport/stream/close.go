package stream

import (
	"cmp"
	"io"
	"net"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/internal/transport/record"
	"github.com/zyremesh/go-zyre/internal/transport/tunnel"
)

const (
	// endRecordWait is how long Close and CloseWrite wait for the socket to accept the end record,
	// so that it is not lost if the program exits next. With full buffers, it is sent later.
	endRecordWait = 100 * time.Millisecond

	// lingerTimeout is how long a closed stream keeps its socket without progress. urgentTimeout
	// replaces it while the node closes, and once the peer has sent data that nobody will read.
	lingerTimeout = 2 * time.Minute
	urgentTimeout = 2 * time.Second

	// A closed stream polls for progress, with exponential backoff.
	firstLingerPoll = time.Millisecond
	lastLingerPoll  = 100 * time.Millisecond
)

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
	if sendsEnd && c.records != nil {
		c.flushTrailer(c.records.SealEnd(nil))
	}
	// After CloseWrite, the socket stays open for the receipt.
	owesReceipt := c.usesReceipts && isComplete && !w.cut && !c.closed
	if !owesReceipt {
		hasNothingToRead := !c.closed && c.usesReceipts && c.hasAllInput()
		c.endSocket(c.closed || hasNothingToRead)
	}
	if sendsEnd && c.records != nil {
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

// startLinger runs f, which must release the socket, unless another goroutine does that already.
// It requires mu.
func (c *Conn) startLinger(f func()) {
	if !c.lingering && !c.released {
		c.lingering = true
		c.host.work.Go(f)
	}
}

// linger discards input until the output is delivered, and then closes the socket. Closing it
// earlier could lose data: TCP resets a closed connection that receives anything, and drops what
// it has not sent.
//
// On a stream with records, a peer that only reads still sends its end record. So linger also waits
// for that, unless the peer sends data, for which a reset is the right answer.
func (c *Conn) linger() {
	defer c.release()
	c.readTurn.Lock() // waits for the last Read; later ones fail without using the socket
	c.input = recordReader{}
	c.account.close()
	c.readTurn.Unlock()
	in := discarder{conn: c}
	lastQueued, progressAt := -1, time.Now()
	var urgentAt time.Time
	for poll := firstLingerPoll; in.discard(poll); poll = min(2*poll, lastLingerPoll) {
		c.mu.Lock()
		isFlushing, isReleased := c.writes.flushing, c.released
		awaitsReceipt := c.awaitsReceipt() && c.isFinished && !c.hasReportedFailure && !in.ended
		isLeaving := c.host.isStopped() || c.hasPeerLeft
		c.mu.Unlock()
		if isReleased {
			return
		}
		queued := unconfirmed(c.socket)
		if queued != lastQueued {
			lastQueued = queued
			progressAt = time.Now()
		}
		isUrgent := isLeaving || in.bytes > c.maxTrailer()
		isSent := queued == 0 && !isFlushing
		timeout := lingerTimeout
		awaitsEndRecord := c.records != nil && !in.ended && !isUrgent
		switch {
		case isSent && !awaitsReceipt && !awaitsEndRecord:
			return
		case isSent && isUrgent:
			// The relay's progress is invisible, so the wait starts with the urgency.
			urgentAt = cmp.Or(urgentAt, time.Now())
			progressAt = urgentAt
			timeout = c.host.cfg.Timeout
		case isSent:
			c.host.advance(c.slot, stageDelivered)
		case isUrgent:
			timeout = urgentTimeout
		}
		if time.Since(progressAt) >= timeout {
			if !isLeaving {
				c.waiveReceipt()
			}
			return
		}
	}
}

// maxTrailer returns how many bytes a peer sends after its data.
func (c *Conn) maxTrailer() int {
	if c.usesReceipts {
		return record.EndSize + len(receipt)
	}
	return record.EndSize
}

// waiveReceipt stops expecting a receipt from a peer that is still in the mesh, and whose
// application just keeps the stream open.
func (c *Conn) waiveReceipt() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isReceiptWaived = true
}

// discarder reads and drops the input of a closed stream.
type discarder struct {
	conn  *Conn
	bytes int
	ended bool
}

// discard reads for d, or until the input ends. It reports false if the connection has failed.
func (in *discarder) discard(d time.Duration) bool {
	if in.ended {
		time.Sleep(d)
		return true
	}
	if in.conn.socket.SetReadDeadline(time.Now().Add(d)) != nil {
		return false
	}
	_, err := io.Copy(io.Discard, in)
	in.ended = err == nil
	return in.ended || isDeadline(err)
}

func (in *discarder) Read(p []byte) (int, error) {
	c := in.conn
	n, err := c.socket.Read(p)
	in.bytes += n
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reads.tail.add(p[:n])
	return n, err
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
	c.mu.Unlock()
	if isLost {
		c.host.recordLoss(c.slot)
	}
	c.nc.Close()
	c.account.close()
	c.host.free(c.slot)
}
