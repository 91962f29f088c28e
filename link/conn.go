package link

import (
	"io"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/transport/budget"
	"github.com/zyremesh/go-zyre/internal/transport/netif"
)

// Handler receives the messages and the progress of a Conn. Receive runs on the reader goroutine,
// or on the goroutine that calls Conn.Read (see Relief). Wrote runs on the writer goroutine, or on
// the goroutine that calls Flush. The two may run concurrently with each other, but calls to each
// are serialized. All methods may call the Conn's methods.
type Handler interface {
	// Receive handles the messages from one read. While it blocks, nothing more is read, so TCP
	// applies backpressure to the peer.
	Receive(c *Conn, b *Batch)
	// Wrote is called after each write in which the kernel accepted data, without a lock held. msgs is
	// the number of messages that are now completely written, and bytes the size of their frames. Both
	// are 0 if no message ended in that write.
	Wrote(c *Conn, msgs, bytes int)
	// Closed is called once, after all other calls. err is nil if this end closed the
	// connection, io.EOF if the peer did so between two messages, and otherwise the
	// error that broke it.
	Closed(c *Conn, err error)
}

// The states of a Conn, in the order in which it passes through them.
const (
	stateOpen     = iota
	stateDraining // CloseAfterFlush: nothing is queued or delivered anymore
	stateBroken   // a write failed: nothing is queued anymore
	stateClosed
)

// Conn is an open connection. Its methods are safe for concurrent use.
type Conn struct {
	// Small fields are grouped to avoid padding, because a mesh has thousands of connections.

	nc      net.Conn
	raw     syscall.RawConn // of nc, to read and write without blocking; nil if there is none
	remote  peer
	limits  frameLimits
	release func() // notifies the Listener that the connection has closed, or nil; guarded by mu
	// An encrypted connection has one of these two.
	boxes   boxes        // standard CURVE, which encrypts each frame
	records *recordLayer // the record layer, which encrypts the stream of frames

	// Owned by the reader, and between two readers by the idle poller.
	leftover    []byte        // bytes that came with the end of the handshake
	opening     *Opening      // limits the first messages; nil once the peer has identified itself
	wokenAt     time.Duration // when data last arrived after a wait, since epoch
	pollSlot    pollSlot
	takenReader *reader // the reader in use by the caller of AcquireReader

	traffic traffic
	budget  *Budget       // nil: none
	share   *budget.Share // nil until the first large message; owned by the reader

	queueMu    *sync.Mutex // Config.Guard or ownQueueMu; locked before mu
	ownQueueMu sync.Mutex
	out        outbox // guarded by queueMu

	mu         sync.Mutex
	state      atomic.Int32  // written under mu
	closedByUs bool          // this end closed; guarded by mu
	pubsub     bool          // subscriptions are delivered as messages
	pollsIdle  bool          // needs no goroutine while there is nothing to read; owned by the reader
	handler    Handler       // nil until Start; guarded by mu
	failure    error         // the write error; guarded by mu
	timer      *time.Timer   // closes a draining or broken Conn; guarded by mu
	wroteAt    time.Time     // end of the last write; guarded by mu
	writerDone chan struct{} // closed when writing ends; nil if nothing waits for that; guarded by mu
	slowAt     time.Duration // when the peer was last too slow to wait for, since epoch; guarded by mu
	// The reader's role: see Relief. Guarded by mu.
	parkedReader    *reader // nil unless the role is free
	readerTaken     bool    // a caller of AcquireReader has it
	readInterrupted bool    // InterruptRead was called, and the read deadline has passed

	slowLink bool        // see adaptKernel; owned by the writer
	writing  atomic.Bool // there is a writer, which owns w; set under mu, and unset under queueMu too
	w        *writer
	// Messages, and their bytes, that a writer has taken and the kernel has not.
	takenMsgs, takenBytes atomic.Int64
	write                 func() // writeLoop: starting a goroutine with a stored func allocates nothing
}

// newConn creates a Conn from a connection that has completed its handshake. surplus holds any
// bytes read past the end of the handshake.
func newConn(nc net.Conn, cfg *Config, s session, surplus []byte) *Conn {
	c := &Conn{
		nc: nc, raw: rawConn(nc), remote: s.peer(), boxes: s.boxes(), leftover: surplus,
		opening: cfg.Opening, budget: cfg.Unfinished,
		limits: cfg.Limits.ofFrames(), pubsub: cfg.Socket.publishes(), wokenAt: -warmWindow, slowAt: -directWriteBackoff,
	}
	if c.queueMu = cfg.Guard; c.queueMu == nil {
		c.queueMu = &c.ownQueueMu
	}
	c.pollsIdle = canPollIdle && c.raw != nil
	c.write = c.writeLoop
	if secure, ok := s.(*curveSession); ok {
		c.records = secure.records
	}
	return c
}

// PeerIdentity returns the identity that the peer announced, which may be empty. It must not be
// modified.
func (c *Conn) PeerIdentity() []byte { return c.remote.identity }

// PeerSocket returns the socket type that the peer announced.
func (c *Conn) PeerSocket() SocketType { return c.remote.socket }

// PeerKey returns the peer's authenticated public key, or zero without Curve.
func (c *Conn) PeerKey() curve.Key { return c.remote.key }

// Cipher returns the name of the cipher that protects the connection: "aes-256-gcm" or
// "chacha20-poly1305" with the record layer, and "xsalsa20-poly1305" with standard CURVE. It returns
// "" if the connection is not encrypted.
func (c *Conn) Cipher() string {
	switch {
	case c.records != nil:
		return c.records.Cipher().String()
	case c.boxes != nil:
		return "xsalsa20-poly1305"
	}
	return ""
}

// Local returns the local address, or the zero AddrPort if the connection is not TCP.
func (c *Conn) Local() netip.AddrPort { return netif.AddrPort(c.nc.LocalAddr()) }

// Remote returns the peer's address, or the zero AddrPort if the connection is not TCP.
func (c *Conn) Remote() netip.AddrPort { return netif.AddrPort(c.nc.RemoteAddr()) }

// Start starts reading, and writes any messages that are already queued. Call it once, or call
// Close instead. It calls no method of h itself, so the caller may hold a lock that h acquires. If
// Config.Guard is set, the caller must hold it.
func (c *Conn) Start(h Handler) {
	if c.queueMu == &c.ownQueueMu {
		c.ownQueueMu.Lock()
		defer c.ownQueueMu.Unlock()
	}
	c.mu.Lock()
	if c.handler != nil {
		c.mu.Unlock()
		panic("invariant: link: a Conn was started twice")
	}
	c.handler = h
	write := len(c.out.segs) > 0 && !c.writing.Load() && c.state.Load() == stateOpen
	if write {
		c.startWriting()
	}
	c.mu.Unlock()
	if len(c.leftover) > 0 || !c.pollIdle() {
		go c.readLoop()
	}
	if write {
		go c.write()
	}
}

// Queue adds a message with the frames head and content to the write queue. It copies them, never
// waits for the peer and never fails; after Close it does nothing. The caller must call Flush
// afterwards.
func (c *Conn) Queue(head []byte, content [][]byte) {
	c.queueMu.Lock()
	c.QueueLocked(head, content, false)
	c.queueMu.Unlock()
}

// QueueLocked is like Queue, but the caller must hold Config.Guard. If share is true, it retains
// large frames of content instead of copying them, so that one body can be sent to many peers. The
// caller must then never modify those frames.
func (c *Conn) QueueLocked(head []byte, content [][]byte, share bool) {
	if c.state.Load() == stateOpen {
		c.out.add(head, content, share)
	}
}

// Queued returns the number of messages that are not completely written, and the size of their
// frames.
func (c *Conn) Queued() (msgs, bytes int) {
	c.queueMu.Lock()
	defer c.queueMu.Unlock()
	return c.out.msgs + int(c.takenMsgs.Load()), c.out.bytes + int(c.takenBytes.Load())
}

// Close closes the connection immediately, and drops queued messages. It may be called more than
// once, and by a handler. It does not wait for Closed.
func (c *Conn) Close() { c.closeBy(true) }

// CloseAfterFlush writes the queued messages, signals the end of the stream to the peer, and closes
// the connection when the peer has closed its side, or at the deadline. From then on, nothing is
// queued and nothing is delivered. It does not wait.
func (c *Conn) CloseAfterFlush(deadline time.Time) { c.drain(time.Until(deadline), c.Close) }

// drain begins to close the connection, and calls expired if that takes longer than limit.
func (c *Conn) drain(limit time.Duration, expired func()) {
	c.mu.Lock()
	if c.state.Load() != stateOpen {
		c.mu.Unlock()
		return
	}
	c.state.Store(stateDraining)
	c.closedByUs = true
	c.timer = time.AfterFunc(limit, expired)
	start := !c.writing.Load()
	if start {
		c.startWriting()
	}
	c.mu.Unlock()
	if start {
		go c.write()
	}
}

// releaseAtClose arranges for release to be called when the connection closes. If Conns.Close has
// already closed it, release is called immediately.
func (c *Conn) releaseAtClose(release func()) {
	c.mu.Lock()
	closed := c.state.Load() == stateClosed
	if !closed {
		c.release = release
	}
	c.mu.Unlock()
	if closed {
		release()
	}
}

// closeBy closes the connection. ours is true if this end initiated the close.
func (c *Conn) closeBy(ours bool) {
	c.mu.Lock()
	if c.state.Load() == stateClosed {
		c.mu.Unlock()
		return
	}
	c.state.Store(stateClosed)
	c.closedByUs = c.closedByUs || ours
	if c.timer != nil {
		c.timer.Stop()
	}
	release := c.release
	c.release = nil
	c.mu.Unlock()
	c.nc.Close() // an error changes nothing
	c.remote.membership.leave()
	c.stopPolling()
	c.ResumeReader()
	if release != nil {
		release()
	}
}

// readerEnded closes the connection after its last read, and notifies the handler.
func (c *Conn) readerEnded(err error) {
	if c.state.Load() == stateDraining {
		// The peer has closed its side first, and may still read.
		c.awaitWriter()
	}
	c.closeBy(false)
	c.awaitWriter()
	c.dropQueued()
	c.mu.Lock()
	switch {
	case c.closedByUs:
		err = nil
	case c.failure != nil && err != io.EOF:
		err = c.failure
	}
	c.mu.Unlock()
	c.handler.Closed(c, err)
}

// dropQueued drops the queued messages. Nothing can be queued after it.
func (c *Conn) dropQueued() {
	c.queueMu.Lock()
	c.out.drop()
	c.queueMu.Unlock()
}

// awaitWriter waits until there is no writer.
func (c *Conn) awaitWriter() {
	if settled := c.whenWriterDone(); settled != nil {
		<-settled
	}
}

// whenWriterDone returns a channel that is closed when the writer has finished, nil if there
// is none.
func (c *Conn) whenWriterDone() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.writing.Load() {
		return nil
	}
	if c.writerDone == nil {
		c.writerDone = make(chan struct{})
	}
	return c.writerDone
}
