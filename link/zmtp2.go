package link

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"
)

// The greeting of ZMTP 2.0, which libzmq 3.2 and NetMQ 4.0.0 speak. After it comes the
// identity, as the only frame of a message, and then the messages of the application.
// Frames are those of ZMTP 3, without commands. RFC 15, "Formal Grammar":
//
//	FF  padding (8)  7F  revision  socket type
const (
	zmtp2Revision     = 1
	zmtp2SocketAt     = 11
	zmtp2GreetingSize = 12
)

// signature begins the greeting of ZMTP 2.0 and of later versions. It is followed by the version:
// greetingPrefix is the part of the greeting that peers of any version understand.
const (
	signature      = "\xff\x00\x00\x00\x00\x00\x00\x00\x00\x7f"
	greetingPrefix = signature + "\x03"
)

// versionWait is how long an accepted peer may take to announce its version, before it gets the
// greeting of ZMTP 3 in any case.
const versionWait = 250 * time.Millisecond

// zmtp2Sockets are the socket types by their number. RFC 15, "Formal Grammar".
var zmtp2Sockets = []SocketType{"PAIR", Pub, Sub, Req, Rep, Dealer, Router, "PULL", "PUSH"}

// speaksZMTP2 reports whether peers with ZMTP 2.0 may connect. They have no security.
func (c *Config) speaksZMTP2() bool {
	isZRESocket := c.Socket == Dealer || c.Socket == Router
	return c.mechanism == nullMechanism{} && isZRESocket
}

// errZMTP2 is the failure of a handshake of ZMTP 3 with a peer that speaks ZMTP 2.0.
var errZMTP2 = fmt.Errorf("%w: version 2.0", ErrGreeting)

// olderPeerError is the failure of a dialed connection whose peer speaks ZMTP 2.0, or
// may do so.
type olderPeerError struct{ error }

func (e olderPeerError) Unwrap() error { return e.error }

// mayBeZMTP2 reports whether a peer that was sent a greeting of ZMTP 3 has announced an older
// version, or has disconnected without announcing one: libzmq 3.2 may find an error in what follows
// the signature before it has answered.
func (g *handshakeConn) mayBeZMTP2() bool {
	if g.greeted {
		return errors.Is(g.failure, errZMTP2)
	}
	return g.failure != nil && !errors.Is(g.failure, os.ErrDeadlineExceeded)
}

// peerSpeaksZMTP2 finds out which version an accepted peer speaks, before it is sent anything that
// only one of them knows. Peers that send their greeting immediately lose no time. Others send the
// signature and wait for ours, as libzmq and NetMQ do; they then announce their version. RFC 37,
// "Detecting ZMTP 2.0 Peers".
//
// It reports false if the peer does not announce one before versionWait has passed, and if
// reading fails: the handshake of ZMTP 3 will find the same error.
func (g *handshakeConn) peerSpeaksZMTP2() bool {
	if g.mayHaveGreeting {
		g.mayHaveGreeting = false
		g.writePos = readReady(g.direct.descriptor, g.buf[:])
	}
	if g.writePos <= majorAt {
		if wait := time.Now().Add(versionWait); wait.Before(g.deadline) {
			_ = g.Conn.SetReadDeadline(wait) // if this fails, so does the read
			defer func() { _ = g.Conn.SetReadDeadline(g.deadline) }()
		}
	}
	for g.writePos <= majorAt {
		if g.writePos > 0 && g.buf[0] != signatureFirst {
			return false
		}
		if g.writePos > 0 && g.alreadySent == 0 {
			g.alreadySent = len(greetingPrefix)
			g.unsent = append(g.unsent, greetingPrefix...)
		}
		if g.fill() != nil {
			return false
		}
	}
	return g.buf[signatureEnd] == signatureLast && g.buf[majorAt] == zmtp2Revision
}

// openZMTP2 performs the handshake of ZMTP 2.0. It is sent in one piece: the peer is known to
// understand it. A peer of a later version answers with its own revision, and uses the frames of
// ZMTP 2.0 from then on.
func (g *handshakeConn) openZMTP2() (*Conn, error) {
	cfg := g.cfg
	if g.alreadySent == 0 {
		g.unsent = append(append(g.unsent, signature...), zmtp2Revision)
	}
	g.unsent = append(g.unsent, byte(slices.Index(zmtp2Sockets, cfg.Socket)))
	g.unsent = append(appendHeader(g.unsent, 0, len(cfg.Identity)), cfg.Identity...)
	remote, err := g.readZMTP2()
	if err == nil {
		err = cfg.checkPeer(&remote)
	}
	if err != nil {
		return nil, g.fail(err)
	}
	c, err := g.open(&nullSession{cfg: cfg, remote: remote}, false)
	if err == nil {
		c.limits.command = 0 // there are none
	}
	return c, err
}

// readZMTP2 reads the peer's greeting and its identity.
func (g *handshakeConn) readZMTP2() (peer, error) {
	var p peer
	greeting, err := g.need(zmtp2GreetingSize)
	switch {
	case err != nil:
		return p, err
	case greeting[0] != signatureFirst, greeting[signatureEnd] != signatureLast, greeting[majorAt] < zmtp2Revision:
		return p, fmt.Errorf("%w: it begins with the bytes % x", ErrGreeting, greeting)
	case int(greeting[zmtp2SocketAt]) >= len(zmtp2Sockets):
		return p, fmt.Errorf("%w: number %d", ErrSocketType, greeting[zmtp2SocketAt])
	}
	p.socket = zmtp2Sockets[greeting[zmtp2SocketAt]]
	g.readPos += zmtp2GreetingSize
	for n := 1; ; n++ {
		b, err := g.need(n)
		if err != nil {
			return p, err
		}
		flags, size, length, err := parseHeader(b)
		switch {
		case err != nil:
			return p, err
		case flags&^flagLong != 0:
			return p, fmt.Errorf("%w: received frame flags %#02x instead of the identity", ErrProtocol, flags)
		case length == 0:
			continue
		case size > maxIdentity:
			return p, fmt.Errorf("%w: %d bytes, limit %d", ErrIdentity, size, maxIdentity)
		}
		frame, err := g.need(length + int(size))
		if err != nil {
			return p, err
		}
		p.identity = append([]byte(nil), frame[length:]...)
		g.readPos += len(frame)
		return p, nil
	}
}

// need waits until n bytes can be read, and returns them without taking them.
func (g *handshakeConn) need(n int) ([]byte, error) {
	for g.writePos-g.readPos < n {
		if err := g.fill(); err != nil {
			return nil, err
		}
	}
	return g.buf[g.readPos : g.readPos+n], nil
}
