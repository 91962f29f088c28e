package engine

import (
	"errors"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
)

// FILEMQ has no acknowledgments, and a slow network may buffer a file long after accepting it. A
// server therefore sends HUGZ after its last file, and the reply confirms that the client has read
// everything. RFC 35 allows this, but only clients that send X-CREDIT are known to reply.

// confirmation records what a client has yet to confirm.
type confirmation struct {
	last Entry // the file that was sent last
	due  bool  // no HUGZ has followed it yet
	open int   // number of HUGZ without an answer
}

// pending reports whether the last file may still be in transit.
func (c *confirmation) pending() bool { return c.due || c.open > 0 }

// answered records the answer to a HUGZ.
func (c *confirmation) answered() {
	c.open--
	if !c.pending() {
		c.last = Entry{}
	}
}

// answerHeartbeat answers a client's HUGZ. The client may conclude from the answer that nothing is left
// to send, so a server that is still reading a file sends a HUGZ of its own first, unless one is in flight.
func (s *Server) answerHeartbeat(c *client, fx *Effects) {
	if c.loading && c.minCredit > 0 && c.confirm.open == 0 {
		c.confirm.open++
		s.send(c, wire.Msg{Kind: wire.HUGZ}, fx)
	}
	s.send(c, wire.Msg{Kind: wire.HUGZOK}, fx)
}

// requestConfirmation sends HUGZ if a file has ended and no other follows it.
func (s *Server) requestConfirmation(c *client, fx *Effects) {
	if c.confirm.due && c.cur == nil {
		c.confirm.due = false
		c.confirm.open++
		s.send(c, wire.Msg{Kind: wire.HUGZ}, fx)
	}
}

// failUnconfirmed reports the last file of a client that leaves before it has answered.
func (c *client) failUnconfirmed(fx *Effects) {
	if last := c.confirm.last; c.confirm.open > 0 && last.Path != "" {
		c.emit(Event{Kind: Failed, Path: last.Path, Entry: last, Err: errors.New("the client left before it confirmed the file")}, fx)
	}
}
