package stream

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// maxLosses is how many streams with unconfirmed data a Host remembers, and lists in an error.
const maxLosses = 8

// warningInterval is the minimum time between two warnings about the same thing.
const warningInterval = 10 * time.Second

// loss is a stream that ended before its data was confirmed, although the application had closed it
// without an error.
type loss struct {
	peer     string
	port     uint16
	at       time.Time
	loggedAt time.Time
}

// isDataInFlight reports whether the next host has not acknowledged all the written data. The marks
// that end the stream do not count: an idle stream to a dead peer has lost nothing. It requires mu.
func (c *Conn) isDataInFlight() bool {
	w := &c.writes
	marks := w.trailer
	if w.isSocketEnded {
		marks++ // TCP counts FIN as a byte
	}
	return w.total > 0 && unacknowledged(c.socket)+w.unsent > marks
}

// awaitsPeer reports whether only the peer can show that the data has arrived, and has not done so.
// It requires mu.
func (c *Conn) awaitsPeer() bool {
	needsPeer := c.isRelayed || c.isBlind
	return needsPeer && c.writes.total > 0 && !c.isWaived && !c.reads.tail.isReceipt()
}

// waive stops expecting an answer from the peer.
func (c *Conn) waive() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isWaived = true
}

// waiveIfIdle calls waive for a peer that is still in the mesh, and whose application just keeps the
// stream open. It does not if the stream needs a receipt.
func (c *Conn) waiveIfIdle() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isWaived = c.isWaived || !c.needsReceipt()
}

// needsReceipt reports whether much data may still be on this host. It requires mu.
func (c *Conn) needsReceipt() bool {
	return c.isBlind && c.writes.total > smallOutput
}

// isUnconfirmed reports whether written data may be lost if the socket is closed now, and no error
// has told the application so. It requires mu.
func (c *Conn) isUnconfirmed() bool {
	switch {
	case c.hasReportedFailure:
		return false
	case c.released:
		return c.wasUnconfirmed
	case c.usesReceipts && c.reads.tail.isReceipt():
		return false
	}
	return c.isDataInFlight() || c.awaitsPeer()
}

// recordLoss logs the loss of the stream of s, and remembers it for Unconfirmed. A peer can cause any
// number of losses, so those with the same name and port share an entry.
func (h *Host) recordLoss(s *slot) {
	h.mu.Lock()
	defer h.mu.Unlock()
	i := slices.IndexFunc(h.losses, func(l loss) bool { return l.peer == s.peer.Name && l.port == s.port })
	l := loss{peer: s.peer.Name, port: s.port, at: time.Now()}
	switch {
	case i >= 0:
		l.loggedAt = h.losses[i].loggedAt
		h.losses = slices.Delete(h.losses, i, i+1)
	case len(h.losses) == maxLosses:
		h.losses = slices.Delete(h.losses, 0, 1)
	}
	if l.at.Sub(l.loggedAt) >= warningInterval {
		l.loggedAt = l.at
		h.cfg.Log.Warn("the last data of a closed stream may not have arrived: the peer has not confirmed it in time",
			"peer", l.peer, "port", l.port)
	}
	h.losses = append(h.losses, l)
}

// Unconfirmed returns an error that lists the latest closed streams whose data may not have arrived,
// or nil. Call it after Wait.
//
// It includes the streams that failed up to lingerTimeout before Stop. Those could still have been
// waiting, and the result must not depend on how quickly a failure was noticed.
func (h *Host) Unconfirmed() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	var streams []string
	for _, l := range h.losses {
		if h.stoppedAt.Sub(l.at) <= lingerTimeout {
			streams = append(streams, fmt.Sprintf("%q on port %d", l.peer, l.port))
		}
	}
	if len(streams) == 0 {
		return nil
	}
	const text = "the last data of streams may not have arrived: %s: the peer has not confirmed it in time"
	return describe(fmt.Sprintf(text, strings.Join(streams, ", ")), h.cfg.ErrUnconfirmed)
}
