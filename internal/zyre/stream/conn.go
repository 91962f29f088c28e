package stream

import (
	"io"
	"net"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// Conn is one end of a stream. It implements net.Conn and CloseWrite. Except for io.EOF, its
// errors are of type *net.OpError.
type Conn struct {
	host           *Host
	slot           *slot
	local, remote  *net.TCPAddr
	nc             net.Conn // for closing
	socket         net.Conn // nc without its wrappers
	records        *record.Session
	usesReceipts   bool // the path is relayed, or either socket is blind
	marksProgress  bool // the peer needs progressMark
	isRelayed      bool // TCP acknowledges only that the relay has the data
	isBlind        bool // the socket cannot report what TCP has acknowledged
	hasExactWrites bool // see tunnel.HasExactWrites
	account        bufferAccount

	// readTurn and writeTurn are held for a whole Read or Write. They are locked before mu.
	readTurn, writeTurn virtual.Mutex
	input               recordReader // guarded by readTurn
	peeked              peekedInput

	// mu guards the fields below, and the deadlines of the socket. It is not held while anything
	// blocks.
	mu      sync.Mutex
	changed signal // a write has to check its state again, or the backlog is flushed
	reads   readState
	writes  writeState

	closed    bool // the application has called Close
	lingering bool // the goroutine of linger owns the socket
	released  bool // the socket is closed

	isFinished         bool // Close or CloseWrite has accepted the written data for delivery
	hasPeerLeft        bool // the session has ended, but the peer may still be delivering its streams
	hasPeerSaidGoodbye bool // so it discards its input, and waits for a receipt
	isWaived           bool // the lack of an answer from the peer does not suggest a loss
	hasReportedFailure bool // an error has told the application that the stream is broken
	wasUnconfirmed     bool // the result of isUnconfirmed when the socket was closed
}

func newConn(h *Host, s *slot, nc net.Conn, records *record.Session) *Conn {
	localPort, remotePort := s.sourcePort, s.port
	if s.inbound {
		localPort, remotePort = remotePort, localPort
	}
	c := &Conn{
		host: h, slot: s, nc: nc, socket: tunnel.Socket(nc), records: records,
		local: tcpAddr(h.cfg.Self.ID, localPort), remote: tcpAddr(s.peer.ID, remotePort),
	}
	c.isRelayed = tunnel.IsRelayed(nc)
	c.isBlind = isBlind(c.socket)
	c.hasExactWrites = tunnel.HasExactWrites(nc)
	c.account.owner = s.owner
	c.account.share = h.cfg.Unfinished.NewShare(s.owner, func() { c.abort(errUnfinished) })
	c.account.readAhead = &h.readAhead
	c.input.account = &c.account
	return c
}

// watchPath aborts c when the node finds that its network path is dead.
func (c *Conn) watchPath() { tunnel.OnAbort(c.nc, func() { c.abort(errPathLost) }) }

// LocalAddr returns the virtual address of this end, as a *net.TCPAddr.
func (c *Conn) LocalAddr() net.Addr { return c.local }

// RemoteAddr returns the virtual address of the other end, as a *net.TCPAddr.
func (c *Conn) RemoteAddr() net.Addr { return c.remote }

// SetDeadline sets both deadlines. The stream remains usable after a deadline has passed.
func (c *Conn) SetDeadline(t time.Time) error {
	if err := c.SetReadDeadline(t); err != nil {
		return err
	}
	return c.SetWriteDeadline(t)
}

// SetReadDeadline sets the deadline for current and future reads.
func (c *Conn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reads.deadline = t
	if c.reads.err == nil && !c.reads.isPeeking {
		_ = c.socket.SetReadDeadline(t) // if the socket has failed, Read reports why
	}
	return c.deadlineError()
}

// SetWriteDeadline sets the deadline for current and future writes.
func (c *Conn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writes.deadline = t
	c.applyWriteDeadline()
	return c.deadlineError()
}

// deadlineError returns the result of setting a deadline. It requires mu.
func (c *Conn) deadlineError() error {
	if c.closed || c.reads.err == errNodeClosed {
		return c.opError("set", c.reads.err)
	}
	return nil
}

// opError wraps err as package net does.
func (c *Conn) opError(op string, err error) error {
	if err == nil || err == io.EOF {
		return err
	}
	return &net.OpError{Op: op, Net: "tcp", Source: c.local, Addr: c.remote, Err: withoutSocket(err)}
}

// fail makes current and future reads and writes return err. It requires mu.
func (c *Conn) fail(err error) {
	c.reads.err = err
	c.writes.err = err
	_ = c.socket.SetReadDeadline(longAgo) // fails only if no read can block
	c.applyWriteDeadline()
}
