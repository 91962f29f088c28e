package link

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/go-zeromq/zmq4"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/link/netif"
)

// Credentials lets a client that the server does not know present a document, such as a signed roster,
// that may change the result of Curve.Authorize. The connection that carries the document is used for
// nothing else, and does not count against the Listener's limits meanwhile. Dial then connects again.
// The methods are called concurrently. docs/protocols/roster.md specifies the exchange.
type Credentials interface {
	// Offer returns the document that a client is willing to present to the server with this key, or
	// nil. The document must not be modified afterwards.
	Offer(server curve.Key) []byte
	// Presented reports that the server has requested the document, and that the transfer has ended.
	Presented(server curve.Key)
	// Admit decides whether a Listener requests the document, of size bytes, that an authenticated client
	// offers. If it returns nil, the handshake continues with Authorize. Otherwise, the Listener calls done
	// once, with the document or the reason why it has not arrived. Admit must limit the size, rate and
	// number of transfers. done owns the document.
	Admit(client curve.Key, local, remote netip.Addr, size int) (done func(document []byte, err error))
}

const (
	// credentialProperty is the property of INITIATE that offers a document. Its value is the size.
	credentialProperty = "X-Zyre-Present"
	// cmdPresent requests the document. It replaces READY, and has the body of a READY without metadata.
	cmdPresent = "PRESENT"

	// credentialChunk is how many bytes are encrypted together, and acknowledged with one byte. Each
	// chunk may take Limits.Handshake, so a transfer does not time out while it makes progress.
	credentialChunk = 1 << 10
	// credentialWindow is how many chunks may be unacknowledged.
	credentialWindow = 32
)

// errPresented is the result of a dial on which the client has presented its document.
var errPresented = errors.New("link: the peer does not know this key, and was sent a credential")

// An upload is the sending side of a transfer. It interrupts the handshake as its error.
type upload struct {
	session  *curve.Session
	document []byte
}

func (*upload) Error() string { return "link: the server requests a credential" }

// run sends the document, and waits until the peer has processed it and closed the connection.
func (u *upload) run(nc net.Conn, timeout time.Duration) error {
	unacknowledged := 0
	awaitAck := func() error {
		_ = nc.SetDeadline(time.Now().Add(timeout)) // fails if the connection is closed, as reading will
		unacknowledged--
		_, err := io.ReadFull(nc, make([]byte, 1))
		return err
	}
	for chunk := range slices.Chunk(u.document, credentialChunk) {
		if unacknowledged == credentialWindow {
			if err := awaitAck(); err != nil {
				return err
			}
		}
		const noFlags = 0
		if _, err := nc.Write(u.session.Seal(nil, append([]byte{noFlags}, chunk...))); err != nil {
			return err
		}
		unacknowledged++
	}
	for unacknowledged > 0 {
		if err := awaitAck(); err != nil {
			return err
		}
	}
	_ = awaitAck() // only the next dial shows the result
	return nil
}

// present runs u, and closes the connection.
func (g *handshakeConn) present(u *upload) error {
	defer g.cfg.Curve.Credentials.Presented(g.cfg.PeerKey)
	err := g.sent()
	if err == nil {
		err = u.run(g.Conn, g.cfg.Limits.Handshake)
	}
	return g.fail(cmp.Or(err, errPresented))
}

// A download is the receiving side of a transfer. It is the error of open for a connection on which the
// document has been requested, and which is still open.
type download struct {
	session *curve.Session
	size    int
	done    func([]byte, error)
}

func (*download) Error() string { return "link: the client presents a credential" }

// admitDownload returns the transfer that the peer's metadata offers, or nil if there will be none.
func (s *curveSession) admitDownload(metadata []byte) *download {
	credentials := s.cfg.Curve.Credentials
	offer, isOffered := findProperty(metadata, credentialProperty)
	mayDownload := s.cfg.isListener || s.isFetch()
	if credentials == nil || !isOffered || !mayDownload {
		return nil
	}
	size, err := strconv.Atoi(string(offer))
	if err != nil || size <= 0 {
		return nil
	}
	done := credentials.Admit(s.remote.key, netif.AddrPort(s.socket.LocalAddr()).Addr(), s.addr.Addr(), size)
	if done == nil {
		return nil
	}
	return &download{size: size, done: done}
}

// request queues PRESENT, and returns the error that interrupts the handshake.
func (d *download) request(conn *zmq4.Conn, server *curve.Server) error {
	body, session, err := server.Ready(nil, nil)
	if err == nil {
		err = conn.SendCmd(cmdPresent, body)
	}
	if err != nil {
		d.done(nil, err)
		return err
	}
	d.session = session
	return d
}

// beginDownload sends the request. It returns d, or closes the connection.
func (g *handshakeConn) beginDownload(d *download) error {
	if err := g.flush(); err != nil {
		d.done(nil, err)
		return g.fail(err)
	}
	return d
}

// read receives the document. Its memory grows only as it arrives.
func (d *download) read(nc net.Conn, timeout time.Duration) (document []byte, err error) {
	const overhead = curve.SealedOverhead + 1 // and the flags
	sealed := make([]byte, overhead+credentialChunk)
	var record []byte
	for len(document) < d.size {
		_ = nc.SetDeadline(time.Now().Add(timeout)) // fails if the connection is closed, as reading will
		sealed = sealed[:overhead+min(credentialChunk, d.size-len(document))]
		if _, err := io.ReadFull(nc, sealed); err != nil {
			return nil, fmt.Errorf("link: received %d of %d bytes: %w", len(document), d.size, err)
		}
		if record, err = d.session.Open(record[:0], sealed); err != nil {
			return nil, err
		}
		document = append(document, record[1:]...)
		if _, err := nc.Write([]byte{0}); err != nil {
			return nil, err
		}
	}
	return document, nil
}

// download runs d on a connection that has left the Listener's admission, and closes it.
func (l *Listener) download(nc net.Conn, d *download) {
	l.counts.unauthorized.Add(1)
	defer l.closeWithListener(nc)()
	d.done(d.read(nc, l.cfg.Limits.Handshake))
}

// closeWithListener closes nc when l is closed or finish is called.
func (l *Listener) closeWithListener(nc net.Conn) (finish func()) {
	finished := make(chan struct{})
	l.running.Go(func() {
		select {
		case <-l.done:
		case <-finished:
		}
		nc.Close()
	})
	return func() { close(finished) }
}
