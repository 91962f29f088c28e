package stream

import (
	"bytes"
	"time"
)

// receipt is the last thing that a node sends on a stream with receipts. It means that the node needs no
// more input: all of it has arrived, or the application has closed the stream. TCP cannot show that if a
// relay acknowledges data that it has only buffered, or if a socket is blind. No record starts with this byte.
const receipt = "\x01zyre stream end"

const (
	// progressMark precedes the receipt for a blind peer that has said GOODBYE, while its data is still arriving.
	// Nobody else gets it: a socket that was closed, as a relay's may be, would answer with a reset.
	progressMark     = "\x01"
	progressInterval = 500 * time.Millisecond
)

// inputTail holds the last bytes that were read from a socket. A receipt follows records that a
// closed stream no longer parses, so it is recognized by its position.
type inputTail [len(receipt)]byte

func (t *inputTail) add(p []byte) {
	last := p[max(0, len(p)-len(t)):]
	copy(t[:], t[len(last):])
	copy(t[len(t)-len(last):], last)
}

func (t *inputTail) isReceipt() bool { return bytes.Equal(t[:], []byte(receipt)) }

// hasAllInput reports whether the peer's last byte has reached this host. It requires mu.
func (c *Conn) hasAllInput() bool {
	return c.reads.isComplete || c.reads.hasEnded || hasInputEnded(c.socket)
}

// endSocket half-closes the socket after the backlog, and sends a receipt first if it is due and
// the stream uses receipts. It requires writeTurn and mu.
func (c *Conn) endSocket(isReceiptDue bool) {
	w := &c.writes
	if w.isSocketEnded {
		return
	}
	w.isSocketEnded = true
	if c.usesReceipts && isReceiptDue {
		c.flushTrailer([]byte(receipt))
	} else if !w.flushing {
		c.closeSocketWrite()
	}
}

// confirmArrival sends a receipt to a peer that has left the mesh, as soon as all its data has
// arrived. The peer waits for that before it exits, but the application may not read for a long
// time. Writes must fail already.
func (c *Conn) confirmArrival() {
	var reported int64
	reportedAt := time.Now()
	for poll := lingerBackoff.First; time.Since(reportedAt) < lingerTimeout; poll = lingerBackoff.Next(poll) {
		if c.marksProgress || c.isBlind {
			c.peekUnlessReading()
		}
		c.mu.Lock()
		total := c.reads.total
		marksProgress := c.marksProgress && c.hasPeerSaidGoodbye
		c.mu.Unlock()
		hasNews := marksProgress && total > reported && time.Since(reportedAt) >= progressInterval
		if c.tryReceipt(hasNews) {
			return
		}
		if hasNews {
			reported = total
			reportedAt = time.Now()
		}
		time.Sleep(poll)
	}
}

// tryReceipt sends a receipt if it is due, or else a progress mark if hasNews. It reports false if it
// should be called again.
func (c *Conn) tryReceipt(hasNews bool) (isDone bool) {
	c.writeTurn.Lock()
	defer c.writeTurn.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.released || c.writes.isSocketEnded:
		return true
	case c.hasAllInput():
		c.endSocket(true)
		return true
	case hasNews && !c.writes.flushing:
		c.flushTrailer([]byte(progressMark))
	}
	return false
}
