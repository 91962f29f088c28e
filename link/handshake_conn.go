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
	mechanism string
	maxBody   uint64 // maximum size of a command body
	began     time.Time
	end       time.Time // deadline of the current step
	lenient   bool      // see readLate

	buf     [handshakeBuffer]byte // buf[r:w] was read and not yet passed on
	r, w    int
	allowed int // bytes that may be passed on before the next check
	greeted bool

	skip    int        // leading bytes of the next write that were already sent
	out     []byte     // written and not yet sent
	direct  rawWriter  // to send without blocking, if it can
	early   bool       // the peer's greeting may have arrived already: see fill
	sending chan error // result of the write in progress, or nil

	failure error // the first error that Read returned, before zmq4 wraps it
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
	if g.r == g.w {
		if err := g.fill(); err != nil {
			return 0, err
		}
	}
	n := copy(p[:min(len(p), g.allowed)], g.buf[g.r:g.w])
	g.r += n
	g.allowed -= n
	return n, nil
}

// Write keeps p until a Read has to wait for the peer, or until flush.
func (g *handshakeConn) Write(p []byte) (int, error) {
	n := min(g.skip, len(p))
	g.skip -= n
	g.out = append(g.out, p[n:]...)
	return len(p), nil
}

// checkNext waits for the greeting, or for the header of the next command, and checks it.
func (g *handshakeConn) checkNext() error {
	for {
		b := g.buf[g.r:g.w]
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
	g.w = copy(g.buf[:], g.buf[g.r:g.w])
	g.r = 0
	if g.early {
		g.early = false
		if n := readReady(g.direct.raw, g.buf[g.w:]); n > 0 {
			g.w += n
			return nil
		}
	}
	if err := g.send(); err != nil {
		return err
	}
	n, err := g.Conn.Read(g.buf[g.w:])
	if n == 0 && g.lenient && !time.Now().Before(g.end) {
		n = g.readLate()
	}
	g.w += n
	if n > 0 {
		return nil
	}
	return err
}

// nextStep gives the peer Limits.Handshake for its greeting or its next command.
func (g *handshakeConn) nextStep() {
	g.end = time.Now().Add(g.cfg.Limits.Handshake)
	_ = g.Conn.SetDeadline(g.end) // fails if the connection is closed, as reading will
}

// readLate makes one read of the data that arrived on an accepted connection while this process was
// stalled. The peer has finished its handshake with those bytes, and may have begun a session.
func (g *handshakeConn) readLate() int {
	g.lenient = false
	g.nextStep()
	return readReady(g.direct.raw, g.buf[g.w:])
}

// send starts to write the buffered output, and does not wait for completion: both peers write
// first, and over a pipe without a buffer neither write would finish.
func (g *handshakeConn) send() error {
	if len(g.out) == 0 {
		return nil
	}
	if err := g.sent(); err != nil {
		return err
	}
	n, err := g.direct.try(g.out)
	if err != nil {
		return err
	}
	if n == len(g.out) {
		g.out = g.out[:0]
		return nil
	}
	out, sending := g.out[n:], make(chan error, 1)
	g.out, g.sending = nil, sending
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
func (g *handshakeConn) leftover() []byte { return append([]byte(nil), g.buf[g.r:g.w]...) }

var handshakeConns = sync.Pool{New: func() any { return new(handshakeConn) }}

// newHandshakeConn borrows a handshakeConn for nc. server is as in Open.
func newHandshakeConn(nc net.Conn, server bool, cfg *Config) *handshakeConn {
	g := handshakeConns.Get().(*handshakeConn)
	g.Conn, g.cfg, g.mechanism, g.maxBody = nc, cfg, cfg.mechanism.name(), uint64(cfg.Limits.Command)
	g.direct.nc, g.direct.raw = nc, rawConn(nc)
	g.early = server && g.direct.raw != nil
	g.began = time.Now()
	g.lenient = g.early
	g.nextStep()
	return g
}

// free returns g to the pool. No write may be running.
func (g *handshakeConn) free() {
	*g = handshakeConn{out: g.out[:0], direct: rawWriter{ready: g.direct.ready}}
	if cap(g.out) > handshakeBuffer {
		g.out = nil
	}
	handshakeConns.Put(g)
}
