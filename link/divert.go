package link

import (
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// divertProperty is the property of READY by which a Listener announces Config.Divert. Its value
// is the version of the preamble.
const (
	divertProperty = "X-Zyre-Preamble"
	divertVersion  = "1"
)

// errPreamble interrupts the handshake of a connection that starts with a preamble.
var errPreamble = errors.New("link: received a preamble instead of a greeting")

// diverted is the error of open for a connection that has sent a whole preamble, and is still open.
type diverted []byte

func (diverted) Error() string { return errPreamble.Error() }

// PeerDiverts reports whether the peer is a Listener with Config.Divert.
func (c *Conn) PeerDiverts() bool { return c.peer.diverts }

// startsWithPreamble reports whether b, the first bytes of a peer, belong to Config.Divert.
func (g *handshakeConn) startsWithPreamble(b []byte) bool {
	return g.cfg.Divert != nil && len(b) > 0 && b[0] == preamble.Mark
}

// readPreamble reads the rest of a preamble, and waits until our greeting is written. It returns
// diverted, or closes the connection.
func (g *handshakeConn) readPreamble() error {
	b, err := g.need(preamble.Size)
	if err == nil && g.writePos-g.readPos > preamble.Size {
		err = fmt.Errorf("%w: received data before the preamble was answered", ErrProtocol)
	}
	if err == nil {
		err = g.flush()
	}
	if err != nil {
		return g.fail(err)
	}
	return diverted(slices.Clone(b))
}

// divert passes a connection to Config.Divert. It counts against Limits.Conns until it is closed.
func (l *Listener) divert(v *handshake, b []byte) {
	if !l.admission.acquire(v.network) {
		l.counts.full.Add(1)
		v.netConn.Close()
		return
	}
	l.cfg.Divert(tunnel.OnClose(v.netConn, func() { l.admission.release(v.network) }), b)
}

// Serve treats nc as if the Listener had accepted it, with the same limits and handshake, but
// passes the result to accept instead of the function given to Listen. It does not wait for the
// handshake. It closes nc if the Listener is closed.
func (l *Listener) Serve(nc net.Conn, accept func(*Conn)) {
	l.serving.Lock()
	select {
	case <-l.done:
		l.serving.Unlock()
		nc.Close()
		return
	default:
	}
	l.running.Add(1)
	l.serving.Unlock()
	defer l.running.Done()
	l.receive(nc, accept)
}
