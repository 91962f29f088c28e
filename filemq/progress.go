package filemq

import (
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/link"
)

// The engines see only whole messages. On a slow link, one chunk or file list can take longer than their
// timeouts, so the drivers also report progress within a message.

// minProgress is how many bytes count as progress. Heartbeats alone stay below it.
const minProgress = 1 << 10

// busy reports whether a transfer in progress explains the server's silence. The caller must hold mu.
func (c *Client) busy() bool {
	if ln := c.conn; ln != nil && ln.conn != nil {
		if in, out := ln.conn.Moved(); in+out >= ln.transferred+minProgress {
			ln.transferred = in + out
			return true
		}
	}
	// A slow Notify keeps the server's answers from being read.
	return c.notifying || c.writer.running
}

// Moved returns the number of bytes received and sent on the latest connection. Unlike Stats and
// events, these counts advance while a large message is still in transit.
func (c *Client) Moved() (in, out int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn == nil || c.conn.conn == nil {
		return 0, 0
	}
	return c.conn.conn.Moved()
}

// Receiving implements link.ProgressHandler.
func (ln *serverConn) Receiving(*link.Conn) {
	s := ln.s
	s.mu.Lock()
	defer s.unlock()
	if !s.stopped {
		s.step(&engine.Wrote{Link: ln.link})
	}
}
