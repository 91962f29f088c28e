package filemq

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/link/linkdriver"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// clientConn is the connection to the server, or a dial in progress. It implements link.Handler.
type clientConn struct {
	c    *Client
	link engine.Link

	// Guarded by c.mu.
	conn        *link.Conn         // nil during the dial
	cancel      context.CancelFunc // ends the dial
	closed      bool               // the engine no longer needs the link
	transferred int64              // bytes that conn had transferred at the last progress check

	msgs []wire.Msg // used only by Receive, to avoid allocations
}

// dial connects to the server in the background.
func (c *Client) dial(l engine.Link) {
	ln := &clientConn{c: c, link: l}
	c.conn = ln
	var ctx context.Context
	ctx, ln.cancel = context.WithCancel(c.ctx)
	c.work.Go(func() { ln.finishDial(ctx) })
}

// finishDial waits for the connection and reports the result to the engine.
func (ln *clientConn) finishDial(ctx context.Context) {
	c := ln.c
	conn, err := link.Dial(ctx, []zre.Endpoint{c.endpoint}, c.cfg.link())
	ln.cancel()
	c.mu.Lock()
	defer c.unlock()
	switch {
	case ln.closed || c.stopped:
		if conn != nil {
			conn.Close()
		}
	case err != nil:
		c.step(&engine.Lost{Link: ln.link, Why: err.Error()})
	default:
		ln.conn = conn
		c.work.Add(1)
		if c.client.Options.LowPower {
			conn.DelayKeepAlives()
		}
		conn.Start(ln)
		c.step(&engine.Up{Link: ln.link})
	}
}

// close closes a link that the engine no longer needs.
func (ln *clientConn) close(cl *engine.Close) {
	if ln.closed {
		return
	}
	ln.closed = true
	switch {
	case ln.conn == nil:
		ln.cancel()
	case cl.Flush:
		ln.conn.CloseAfterFlush(time.Now().Add(goodbyeTimeout))
	default:
		ln.conn.Close()
	}
}

// Receive handles the messages of one read. It returns only once the inboxes have stored them, which
// applies backpressure to the server.
func (ln *clientConn) Receive(conn *link.Conn, b *link.Batch) {
	if b.Take() {
		defer b.Free() // so that its memory is reused
	}
	msgs, bad := linkdriver.Parse(ln.msgs, b, wire.Parse, errFrames)
	if err := ln.unpackAndDeliver(msgs); err != nil {
		// Dropping the message would lose the credit that it has used.
		ln.deliver(&engine.Lost{Link: ln.link, Why: "the server sent " + err.Error()})
		conn.Close()
	}
	if len(bad) > 0 {
		ln.deliver(&engine.Malformed{Link: ln.link, Frames: len(bad), What: bad[0].Error()})
	}
	ln.msgs = linkdriver.Reuse(msgs)
}

// deliver gives the engine an input, and returns when the inboxes have stored its chunks.
func (ln *clientConn) deliver(in engine.Input) {
	c := ln.c
	c.mu.Lock()
	if !c.stopped {
		c.step(in)
	}
	c.unlockAndWait()
	c.write()
}

// Wrote does nothing: a client sends little.
func (ln *clientConn) Wrote(*link.Conn, int, int) {}

// Closed is the last callback of a connection.
func (ln *clientConn) Closed(_ *link.Conn, err error) {
	c := ln.c
	defer c.work.Done()
	c.mu.Lock()
	if !ln.closed && !c.stopped {
		ln.closed = true
		c.step(&engine.Lost{Link: ln.link, Why: whyClosed(err)})
	}
	c.unlock()
	c.write()
}
