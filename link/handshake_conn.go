package link

import (
	"bytes"
	"fmt"
	"net"
	"sync"
	"time"
)

// The greeting. RFC 23, "Formal Grammar":
//
//	FF  padding (8)  7F  major  minor  mechanism (20)  as-server  filler (31)
const (
	greetingSize    = 64
	signatureEnd    = 9
	majorAt         = 10
	mechanismAt     = 12
	mechanismEnd    = 32
	signatureFirst  = 0xff
	signatureLast   = 0x7f
	oldestMajor     = 3
	handshakeBuffer = 512
)

// handshakeConn is the net.Conn that zmq4.Open uses. zmq4 trusts every length that it reads, so
// handshakeConn checks each header before it passes the bytes on. zmq4 also writes header and
// body separately, so handshakeConn collects what is written until the next read. It keeps
// bytes that follow the handshake: see leftover.
type handshakeConn struct {
	net.Conn
	cfg       *Config
	mechanism string    // the name of our mechanism, which the peer's greeting must contain too
	maxBody   uint64    // the maximum size of a command body
	began     time.Time // when the handshake began
	deadline  time.Time // when the current step times out

	// Reading.
	buf               [handshakeBuffer]byte
	readPos, writePos int   // buf[readPos:writePos] was read and not yet passed on
	allowed           int   // bytes that may be passed on before the next check
	greeted           bool  // the greeting was checked, so commands follow
	mayHaveGreeting   bool  // the connection was accepted, and fill has not yet looked for the greeting
	mayReadLate       bool  // one more read is allowed after the deadline, in case this process stalled
	failure           error // the first error that Read returned, before zmq4 wraps it

	// Writing.
	alreadySent int        // leading bytes of the next Write that were sent earlier
	unsent      []byte     // passed to Write and not yet sent
	direct      rawWriter  // sends without blocking, if it can
	sending     chan error // receives the result of the write in progress; nil without one
}

// Read passes on bytes of the greeting or of one admitted command.
func (g *handshakeConn) Read(p []byte) (int, error) {
	n, err := g.readAllowed(p)
	if g.failure == nil {
		g.failure = err
	}
	return n, err
}

func (g *handshakeConn) readAllowed(p []byte) (int, error) {
	if g.allowed == 0 {
		if err := g.checkNext(); err != nil {
			_ = g.send() // so that the peer learns our version and mechanism
			return 0, err
		}
	}
	if g.readPos == g.writePos {
		if err := g.fill(); err != nil {
			return 0, err
		}
	}
	n := copy(p[:min(len(p), g.allowed)], g.buf[g.readPos:g.writePos])
	g.readPos += n
	g.allowed -= n
	return n, nil
}

// Write keeps p until a Read has to wait for the peer, or until flush.
func (g *handshakeConn) Write(p []byte) (int, error) {
	n := min(g.alreadySent, len(p))
	g.alreadySent -= n
	g.unsent = append(g.unsent, p[n:]...)
	return len(p), nil
}

// checkNext waits for the greeting, or for the header of the next command, and checks it.
func (g *handshakeConn) checkNext() error {
	for {
		b := g.buf[g.readPos:g.writePos]
		var err error
		if g.greeted {
			g.allowed, err = g.admitCommand(b)
		} else {
			g.allowed, err = g.admitGreeting(b)
		}
		if err != nil || g.allowed > 0 {
			g.greeted = true
			g.nextStep()
			return err
		}
		if err := g.fill(); err != nil {
			return err
		}
	}
}

// admitGreeting checks as much of a greeting as has arrived, so that a peer with another
// protocol is refused at its first byte.
func (g *handshakeConn) admitGreeting(b []byte) (int, error) {
	switch {
	case g.startsWithPreamble(b):
		return 0, errPreamble
	case len(b) > 0 && b[0] != signatureFirst,
		len(b) > signatureEnd && b[signatureEnd] != signatureLast:
		return 0, fmt.Errorf("%w: it begins with the bytes % x", ErrGreeting, b[:min(len(b), 10)])
	case len(b) > majorAt && b[majorAt] == zmtp2Revision && g.cfg.Curve != nil:
		return 0, fmt.Errorf("%w: the peer uses ZMTP 2.0, which has no security, and this side uses %s", ErrMechanism, g.mechanism)
	case len(b) > majorAt && b[majorAt] == zmtp2Revision:
		return 0, errZMTP2
	case len(b) > majorAt && b[majorAt] < oldestMajor:
		return 0, fmt.Errorf("%w: version %d", ErrGreeting, b[majorAt])
	case len(b) < greetingSize:
		return 0, nil
	}
	theirs := bytes.TrimRight(b[mechanismAt:mechanismEnd], "\x00")
	if string(theirs) != g.mechanism {
		return 0, fmt.Errorf("%w: the peer uses %q, and this side uses %s", ErrMechanism, theirs, g.mechanism)
	}
	return greetingSize, nil
}

func (g *handshakeConn) admitCommand(b []byte) (int, error) {
	flags, size, length, err := parseHeader(b)
	switch {
	case err != nil:
		return 0, err
	case len(b) > 0 && flags&flagCommand == 0:
		return 0, fmt.Errorf("%w: message before the end of the handshake", ErrProtocol)
	case length == 0:
		return 0, nil
	case size == 0:
		return 0, fmt.Errorf("%w: empty command", ErrProtocol)
	case size > g.maxBody:
		return 0, tooLarge("command", size, g.maxBody)
	}
	return length + int(size), nil
}

// fill reads once. There is always room, because the unread data is shorter than a greeting. Before
// it waits for the peer, it flushes pending output. When a connection is accepted, the peer's
// greeting has usually arrived: then ours is sent together with READY, and wakes the peer only
// once.
func (g *handshakeConn) fill() error {
	g.writePos = copy(g.buf[:], g.buf[g.readPos:g.writePos])
	g.readPos = 0
	if g.mayHaveGreeting {
		g.mayHaveGreeting = false
		if n := readReady(g.direct.descriptor, g.buf[g.writePos:]); n > 0 {
			g.writePos += n
			return nil
		}
	}
	if err := g.send(); err != nil {
		return err
	}
	n, err := g.Conn.Read(g.buf[g.writePos:])
	if n == 0 && g.mayReadLate && !time.Now().Before(g.deadline) {
		n = g.readLate()
	}
	g.writePos += n
	if n > 0 {
		return nil
	}
	return err
}

// nextStep gives the peer Limits.Handshake for its greeting or its next command.
func (g *handshakeConn) nextStep() {
	g.deadline = time.Now().Add(g.cfg.Limits.Handshake)
	_ = g.Conn.SetDeadline(g.deadline) // fails if the connection is closed, as reading will
}

// readLate makes one read of the data that arrived on an accepted connection while this process was
// stalled. The peer has finished its handshake with those bytes, and may have begun a session.
func (g *handshakeConn) readLate() int {
	g.mayReadLate = false
	g.nextStep()
	return readReady(g.direct.descriptor, g.buf[g.writePos:])
}

// send starts to write the buffered output, and does not wait for completion: both peers write
// first, and over a pipe without a buffer neither write would finish.
func (g *handshakeConn) send() error {
	if len(g.unsent) == 0 {
		return nil
	}
	if err := g.sent(); err != nil {
		return err
	}
	n, err := g.direct.try(g.unsent)
	if err != nil {
		return err
	}
	if n == len(g.unsent) {
		g.unsent = g.unsent[:0]
		return nil
	}
	out := g.unsent[n:]
	sending := make(chan error, 1)
	g.unsent = nil
	g.sending = sending
	go func() {
		_, err := g.Conn.Write(out)
		sending <- err
	}()
	return nil
}

// sent waits for the end of the current write.
func (g *handshakeConn) sent() error {
	if g.sending == nil {
		return nil
	}
	err := <-g.sending
	g.sending = nil
	return err
}

// flush sends the rest and waits until everything is written.
func (g *handshakeConn) flush() error {
	if err := g.send(); err != nil {
		return err
	}
	return g.sent()
}

// leftover returns a copy of the bytes read after the handshake.
func (g *handshakeConn) leftover() []byte { return append([]byte(nil), g.buf[g.readPos:g.writePos]...) }

var handshakeConns = sync.Pool{New: func() any { return new(handshakeConn) }}

// newHandshakeConn borrows a handshakeConn for nc. server is as in Open.
func newHandshakeConn(nc net.Conn, server bool, cfg *Config) *handshakeConn {
	g := handshakeConns.Get().(*handshakeConn)
	g.Conn = nc
	g.cfg = cfg
	g.mechanism = cfg.mechanism.name()
	g.maxBody = uint64(cfg.Limits.Command)
	g.direct.netConn = nc
	g.direct.descriptor = rawConn(nc)
	g.mayHaveGreeting = server && g.direct.descriptor != nil
	g.began = time.Now()
	g.mayReadLate = g.mayHaveGreeting
	g.nextStep()
	return g
}

// free returns g to the pool. No write may be running.
func (g *handshakeConn) free() {
	*g = handshakeConn{unsent: g.unsent[:0], direct: rawWriter{ready: g.direct.ready}}
	if cap(g.unsent) > handshakeBuffer {
		g.unsent = nil
	}
	handshakeConns.Put(g)
}
