package link

import (
	"cmp"
	"errors"
	"io"
	"net"
	"net/netip"
	"strconv"
	"time"

	"github.com/go-zeromq/zmq4"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/link/netif"
)

// A fetch is the reverse of a presentation: a client that does not know the server asks for the server's
// document. The connection is used for nothing else. docs/protocols/roster.md specifies the exchange.

const (
	// fetchProperty is the property of INITIATE that requests the server's document.
	fetchProperty = "X-Zyre-Fetch"
	// cmdDocument announces the document. It replaces READY, and its only property is credentialProperty.
	cmdDocument = "DOCUMENT"
)

// errFetched is the result of a dial on which the server has sent its document.
var errFetched = errors.New("link: the connection was only for the peer's credential")

// A fetcher is the Credentials of a dial that only fetches. Its Admit decides about the server's document.
type fetcher interface {
	Credentials
	OnlyFetches()
}

// A giver is the Credentials of a Listener that answers fetches.
type giver interface {
	// Give returns the document for an authenticated client, and a function to call after the transfer. It
	// returns nil to refuse, and must limit the rate and number of transfers.
	Give(client curve.Key, local netip.Addr) (document []byte, done func())
}

func (s *curveSession) isFetch() bool {
	_, isFetch := s.cfg.Curve.Credentials.(fetcher)
	return isFetch
}

// fetchMetadata returns all that a fetching client tells the server, apart from its key.
func fetchMetadata() []byte { return appendProperty(nil, fetchProperty, "1") }

// admitFetched handles the server's answer to a fetch. It returns the error that interrupts the handshake.
func (s *curveSession) admitFetched(c *curve.Client, answer zmq4.Cmd) error {
	if answer.Name != cmdDocument {
		return unexpectedCommand(answer, cmdDocument)
	}
	metadata, sealed, err := c.Ready(answer.Body)
	if err != nil {
		return err
	}
	d := s.admitDownload(metadata)
	if d == nil {
		return ErrUnauthorized
	}
	d.session = sealed
	return d
}

// fetch runs d as a client, and closes the connection.
func (g *handshakeConn) fetch(d *download) error {
	err := g.sent()
	if err == nil {
		_, err = g.Conn.Write([]byte{0}) // The server waits for this, so the handshake has buffered none of the document.
	}
	var document []byte
	if err == nil {
		document, err = d.read(g.Conn, g.cfg.Limits.Handshake)
	}
	defer d.done(document, err)
	return g.fail(cmp.Or(err, errFetched))
}

// A handout is the server's side of a fetch. Like a download, it is the error of open for a connection
// that is still open.
type handout struct {
	upload upload
	done   func()
}

func (*handout) Error() string { return "link: the client fetches a credential" }

// answerFetch queues DOCUMENT if the client may have it. It returns the error that interrupts the handshake.
func (s *curveSession) answerFetch(conn *zmq4.Conn, server *curve.Server) error {
	source, isGiver := s.cfg.Curve.Credentials.(giver)
	if !isGiver || !s.cfg.isListener {
		return ErrUnauthorized
	}
	document, done := source.Give(s.remote.key, netif.AddrPort(s.socket.LocalAddr()).Addr())
	if document == nil {
		return ErrUnauthorized
	}
	body, sealed, err := server.Ready(nil, appendProperty(nil, credentialProperty, strconv.Itoa(len(document))))
	if err == nil {
		err = s.authorize(nil, true)
		s.remote.membership.leave()
		s.remote.membership = nil
	}
	if err == nil {
		err = conn.SendCmd(cmdDocument, body)
	}
	if err != nil {
		done()
		return err
	}
	return &handout{upload{sealed, document}, done}
}

// beginHandout sends the announcement. It returns h, or closes the connection.
func (g *handshakeConn) beginHandout(h *handout) error {
	if err := g.flush(); err != nil {
		h.done()
		return g.fail(err)
	}
	return h
}

// handOut runs h on a connection that has left the Listener's admission, and closes it.
func (l *Listener) handOut(nc net.Conn, h *handout) {
	defer h.done()
	defer l.closeWithListener(nc)()
	_ = nc.SetDeadline(time.Now().Add(l.cfg.Limits.Handshake)) // fails if the connection is closed, as reading will
	if _, err := io.ReadFull(nc, make([]byte, 1)); err == nil {
		_ = h.upload.run(nc, l.cfg.Limits.Handshake) // the client reports a failure, and retries
	}
}
