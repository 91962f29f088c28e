package stream

import (
	"io"
	"net"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/internal/transport/record"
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

// Close interrupts reads and writes. Written data is delivered in the background.
func (c *Conn) Close() error {
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		return c.opError("close", net.ErrClosed)
	}
	c.closed = true
	isOrphan := c.reads.drain != nil
	hasEnded := c.writes.ended
	isTakenOver := c.lingering || c.released
	if !isTakenOver {
		c.fail(net.ErrClosed)
	} else if c.reads.err != errNodeClosed {
		c.reads.err = net.ErrClosed
		c.writes.err = net.ErrClosed
	}
	c.mu.Unlock()
	switch {
	case isTakenOver:
	case isOrphan && !hasEnded:
		c.abort(net.ErrClosed) // writes may have failed, so the peer must not read EOF
	default:
		c.host.advance(c.slot, stageClosed)
		c.endOutput(true)
		c.mu.Lock()
		c.startLinger(c.linger)
		c.mu.Unlock()
	}
	return nil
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

// endOutput half-closes the socket after the backlog. If isComplete, and no Write was cut short,
// an end record comes first. Writes must fail already. It reports whether a Write was cut short.
func (c *Conn) endOutput(isComplete bool) (wasCut bool) {
	c.writeTurn.Lock()
	defer c.writeTurn.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	w := &c.writes
	if w.ended {
		return w.cut
	}
	if w.cut && !isComplete {
		return true // stop resets the connection, which a half-close must not precede
	}
	w.ended = true
	if c.records != nil && isComplete && !w.cut {
		c.flushLater(c.records.SealEnd(nil))
		for deadline := time.Now().Add(endRecordWait); w.flushing && !hasPassed(deadline); {
			c.changed.wait(&c.mu, deadline)
		}
	} else if !w.flushing {
		c.closeSocketWrite()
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
// On an encrypted stream, a peer that only reads still sends its end record. So linger also waits
// for that, unless the peer sends data, for which a reset is the right answer.
func (c *Conn) linger() {
	defer c.release()
	c.readTurn.Lock() // waits for the last Read; later ones fail without using the socket
	c.input = recordReader{}
	c.account.close()
	c.readTurn.Unlock()
	in := discarder{socket: c.socket}
	lastQueued, progressAt := -1, time.Now()
	for poll := firstLingerPoll; ; poll = min(2*poll, lastLingerPoll) {
		c.mu.Lock()
		isFlushing, isReleased := c.writes.flushing, c.released
		c.mu.Unlock()
		if isReleased || !in.discard(poll) {
			return
		}
		queued := unconfirmed(c.socket)
		if queued != lastQueued {
			lastQueued = queued
			progressAt = time.Now()
		}
		timeout := lingerTimeout
		isUrgent := c.host.isStopped() || in.bytes > record.EndSize
		if isUrgent {
			timeout = urgentTimeout
		}
		if queued == 0 && !isFlushing {
			if c.records == nil || in.ended || isUrgent {
				return
			}
			c.host.advance(c.slot, stageDelivered)
		}
		if time.Since(progressAt) >= timeout {
			if isFlushing {
				c.host.cfg.Log.Warn("stream closed with unsent data: the peer is not reading", "peer", c.slot.peer.Name, "port", c.slot.port)
			}
			return
		}
	}
}

// discarder reads and drops the input of a closed stream.
type discarder struct {
	socket net.Conn
	bytes  int64
	ended  bool
}

// discard reads for d, or until the input ends. It reports false if the connection has failed.
func (in *discarder) discard(d time.Duration) bool {
	if in.ended {
		time.Sleep(d)
		return true
	}
	if in.socket.SetReadDeadline(time.Now().Add(d)) != nil {
		return false
	}
	n, err := io.Copy(io.Discard, struct{ io.Reader }{in.socket})
	in.bytes += n
	in.ended = err == nil
	return in.ended || isDeadline(err)
}

// abort makes reads and writes fail with err, and resets the connection. It does not block.
func (c *Conn) abort(err error) {
	c.mu.Lock()
	if !c.closed && !c.lingering && !c.released {
		c.fail(err)
	}
	c.released = true // from here on, Close sends no end record
	c.mu.Unlock()
	if socket, ok := c.socket.(interface{ SetLinger(seconds int) error }); ok {
		_ = socket.SetLinger(0) // fails only if the connection has ended
	}
	c.release()
}

// release closes the socket, and frees the slot. Reads and writes must fail already.
func (c *Conn) release() {
	c.mu.Lock()
	c.released = true
	if d := c.reads.drain; d != nil {
		d.timer.Stop()
	}
	c.mu.Unlock()
	c.nc.Close()
	c.account.close()
	c.host.free(c.slot)
}
