package filemq

import (
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/link/linkdriver"
	"github.com/zyremesh/go-zyre/link"
)

// serverConn is a connection from one client. It implements link.Handler.
type serverConn struct {
	s    *Server
	link engine.Link
	conn *link.Conn

	loader
	msgs []wire.Msg // used only by Receive, to avoid allocations
}

// accept handles the connection of a client.
func (s *Server) accept(conn *link.Conn) {
	s.mu.Lock()
	defer s.unlock()
	if s.stopped {
		conn.Close()
		return
	}
	s.last++
	ln := &serverConn{s: s, link: s.last, conn: conn}
	ln.packer = s.codec.Packer(conn.Local(), conn.Remote())
	s.conns[ln.link] = ln
	s.work.Add(1)
	if s.server.Options.LowPower {
		conn.DelayKeepAlives()
	}
	conn.Start(ln)
	s.step(&engine.Accepted{Link: ln.link, Remote: conn.Remote(), Key: conn.PeerKey()})
}

// close closes a connection that the engine no longer needs.
func (ln *serverConn) close(c *engine.Close) {
	if c.Flush {
		ln.conn.CloseWhenFlushed(flushTimeout)
		return
	}
	ln.conn.Close()
}

// Receive handles the messages of one read.
func (ln *serverConn) Receive(_ *link.Conn, b *link.Batch) {
	s := ln.s
	msgs, bad := linkdriver.Parse(ln.msgs, b, wire.Parse, errFrames)
	if slices.ContainsFunc(msgs, isHeartbeat) {
		s.updateChanging()
	}
	s.mu.Lock()
	defer s.unlockAndWait()
	if s.stopped {
		return
	}
	if len(msgs) > 0 {
		s.step(&engine.Read{Link: ln.link, Msgs: msgs})
	}
	if len(bad) > 0 {
		s.step(&engine.Malformed{Link: ln.link, Frames: len(bad), What: bad[0].Error()})
	}
	ln.msgs = linkdriver.Reuse(msgs)
}

var errFrames = errors.New("more than one frame")

// Wrote reports to the engine how many bytes were written.
func (ln *serverConn) Wrote(_ *link.Conn, _, bytes int) {
	s := ln.s
	s.mu.Lock()
	if !s.stopped {
		s.step(&engine.Wrote{Link: ln.link, Bytes: bytes})
	}
	if ln.large != (link.LargeWrite{}) {
		s.mu.Unlock() // the loader calls unlock once it has written the message
		return
	}
	s.unlock()
}

// Closed is the last callback of a connection.
func (ln *serverConn) Closed(_ *link.Conn, err error) {
	s := ln.s
	defer s.work.Done()
	s.mu.Lock()
	defer s.unlock()
	if !s.stopped {
		s.step(&engine.Lost{Link: ln.link, Why: whyClosed(err)})
	}
	delete(s.conns, ln.link)
	ln.end()
}

func whyClosed(err error) string {
	if err != nil {
		return err.Error()
	}
	return "closed by this end"
}
