package link

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"time"

	"github.com/go-zeromq/zmq4"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/link/record"
)

// Curve is the CURVE mechanism: everything after the greeting is encrypted, and both ends
// authenticate with their keys. It is immutable and may be shared by any number of connections.
type Curve struct {
	// Cert is the key pair of this end.
	Cert *curve.Cert
	// Authorize, if set, decides whether an authenticated peer may connect, and returns an error to
	// refuse it. If it is nil, every peer is accepted: the connection is encrypted, but the peer
	// can be anyone. Several goroutines may call it concurrently, and it must return within
	// Limits.Handshake.
	Authorize func(Candidate) error
	// Properties, if set, returns the metadata to send to the peer with this key, in addition to
	// socket type and identity. Only that peer can read the metadata, but it is sent before
	// Authorize is called. server is true if the peer connected to us. The result must not
	// be modified afterwards.
	Properties func(peer curve.Key, server bool) []Property
	// Credentials, if set, lets clients that Authorize would refuse present a document first.
	Credentials Credentials
}

// Property is one entry of a peer's handshake metadata.
type Property struct {
	Name  string // 1 to 255 bytes; letters, digits and -_.+; case-insensitive
	Value string // all properties together must fit in the peer's Limits.Command
}

// Candidate is a peer whose key has been authenticated.
type Candidate struct {
	Key      curve.Key
	Remote   netip.AddrPort // zero if the connection is not TCP
	Socket   SocketType
	Identity []byte // must not be modified
	Server   bool   // true if the peer connected to us, false if we dialed it

	metadata   []byte
	membership *membership
}

// Property returns the value of the peer's property with that name, and whether there is
// one. It must not be modified.
func (c *Candidate) Property(name string) ([]byte, bool) { return findProperty(c.metadata, name) }

// curveMechanism is CURVE. RFC 26, and RFC 27 for the refusal of a client.
type curveMechanism struct {
	// offer replaces record.LocalOffer in tests. If it is empty and not nil, this end supports
	// only standard CURVE.
	offer record.Offer
}

func (curveMechanism) name() string { return string(zmq4.CurveSecurity) }

func (m curveMechanism) session(cfg *Config, remote netip.AddrPort) session {
	if m.offer == nil {
		m.offer = record.LocalOffer()
	}
	return &curveSession{cfg: cfg, addr: remote, offer: m.offer}
}

type curveSession struct {
	plainCommands
	cfg    *Config
	addr   netip.AddrPort
	remote peer
	offer  record.Offer
	socket net.Conn // set by open

	credential []byte // the document that the client has offered

	// After the handshake, one of these two is set.
	standard boxes
	records  *recordLayer
}

func (*curveSession) Type() zmq4.SecurityType { return zmq4.CurveSecurity }
func (s *curveSession) peer() peer            { return s.remote }
func (s *curveSession) boxes() boxes          { return s.standard }

// Handshake acts as the server on the side that accepted the connection. The greeting cannot be
// used to decide this, because libzmq never sets its server flag.
func (s *curveSession) Handshake(conn *zmq4.Conn, server bool) error {
	step := s.connect
	if server {
		step = s.accept
	}
	err := step(conn)
	switch {
	case errors.Is(err, curve.ErrHandshake):
		return fmt.Errorf("%w: %w", ErrSecurity, err)
	case err != nil:
		return err
	}
	conn.Peer.Meta = socketMetadata[s.remote.socket]
	return nil
}

// connect is the client's side.
func (s *curveSession) connect(conn *zmq4.Conn) error {
	c, err := curve.NewClient(s.cfg.Curve.Cert, s.cfg.PeerKey, rand.Reader)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrConfig, err)
	}
	s.remote.key = s.cfg.PeerKey
	hello, err := c.Hello(nil)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrSecurity, err)
	}
	if err := conn.SendCmd(curve.CmdHello, hello); err != nil {
		return err
	}
	welcome, err := receiveCommand(conn, curve.CmdWelcome)
	if err != nil {
		return err
	}
	if credentials := s.cfg.Curve.Credentials; credentials != nil {
		s.credential = credentials.Offer(s.cfg.PeerKey)
	}
	initiate, err := c.Initiate(nil, welcome, s.metadata(false, s.offer))
	if err != nil {
		return err
	}
	if err := conn.SendCmd(curve.CmdInitiate, initiate); err != nil {
		return err
	}
	ready, err := receiveAnyCommand(conn)
	if err != nil {
		return err
	}
	if s.isFetch() {
		return s.admitFetched(c, ready)
	}
	wantsCredential := ready.Name == cmdPresent && len(s.credential) > 0
	if ready.Name != curve.CmdReady && !wantsCredential {
		return unexpectedCommand(ready, curve.CmdReady)
	}
	metadata, sealed, err := c.Ready(ready.Body)
	if err != nil {
		return err
	}
	if wantsCredential {
		return &upload{sealed, s.credential}
	}
	if err := s.admit(metadata, false); err != nil {
		return err
	}
	choice, _ := findProperty(metadata, record.Property)
	return s.beginEncryption(sealed, choice, false)
}

// accept is the server's side. A client that Authorize refuses gets an ERROR instead of
// READY, so that libzmq does not connect again ten times a second. After any other failure
// the connection is closed without an answer.
func (s *curveSession) accept(conn *zmq4.Conn) error {
	server, err := curve.NewServer(s.cfg.Curve.Cert, rand.Reader)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrConfig, err)
	}
	hello, err := receiveCommand(conn, curve.CmdHello)
	if err != nil {
		return err
	}
	welcome, err := server.Welcome(nil, hello)
	if err != nil {
		return err
	}
	if err := conn.SendCmd(curve.CmdWelcome, welcome); err != nil {
		return err
	}
	initiate, err := receiveCommand(conn, curve.CmdInitiate)
	if err != nil {
		return err
	}
	key, metadata, err := server.Initiate(initiate)
	if err != nil {
		return err
	}
	s.remote.key = key
	if _, isFetch := findProperty(metadata, fetchProperty); isFetch {
		return s.answerFetch(conn, server)
	}
	if d := s.admitDownload(metadata); d != nil {
		return d.request(conn, server)
	}
	if err := s.admit(metadata, true); err != nil {
		if errors.Is(err, ErrUnauthorized) {
			reason := append([]byte{byte(len(curve.StatusRefused))}, curve.StatusRefused...)
			_ = conn.SendCmd(zmq4.CmdError, reason) // it is refused in any case
		}
		return err
	}
	choice := s.chooseCipher(metadata)
	ready, sealed, err := server.Ready(nil, s.metadata(true, choice))
	if err != nil {
		return err
	}
	if err := s.beginEncryption(sealed, choice, true); err != nil {
		return err
	}
	return conn.SendCmd(curve.CmdReady, ready)
}

// chooseCipher returns the server's answer to the offer in the client's metadata: one cipher, or
// nil for standard CURVE.
func (s *curveSession) chooseCipher(metadata []byte) []byte {
	offer, _ := findProperty(metadata, record.Property)
	if c, ok := s.offer.Choose(offer); ok {
		return []byte{byte(c)}
	}
	return nil
}

// beginEncryption sets up the record layer with the server's choice, or standard CURVE if that is
// empty. Offer and choice are sent inside the boxes of the handshake, so nobody on the path can
// change or remove them.
func (s *curveSession) beginEncryption(sealed *curve.Session, choice []byte, server bool) error {
	if len(choice) == 0 {
		s.standard = curveBoxes{sealed}
		return nil
	}
	cipher := record.Cipher(choice[0])
	if len(choice) > 1 || !s.offer.Contains(cipher) {
		return fmt.Errorf("%w: the server chose a cipher that was not offered", ErrMetadata)
	}
	s.records = &recordLayer{
		Session: record.NewSession(cipher, sealed.DeriveKey, server),
		sizer:   recordSizer{recentBytes{halvedAt: time.Since(epoch)}},
	}
	return nil
}

// metadata returns our properties for the peer, whose key is known. ciphers is the client's offer
// or the server's choice.
func (s *curveSession) metadata(server bool, ciphers []byte) []byte {
	if s.isFetch() {
		return fetchMetadata()
	}
	b := appendMetadata(nil, s.cfg)
	if len(ciphers) > 0 {
		b = appendProperty(b, record.Property, string(ciphers))
	}
	if len(s.credential) > 0 {
		b = appendProperty(b, credentialProperty, strconv.Itoa(len(s.credential)))
	}
	if more := s.cfg.Curve.Properties; more != nil {
		for _, p := range more(s.remote.key, server) {
			b = appendProperty(b, p.Name, p.Value)
		}
	}
	return b
}

// admit decides whether a peer that owns its key may connect.
func (s *curveSession) admit(metadata []byte, server bool) error {
	p, err := parseMetadata(metadata)
	if err != nil {
		return err
	}
	p.key = s.remote.key
	s.remote = p
	if err := s.cfg.checkPeer(&s.remote); err != nil {
		return err
	}
	return s.authorize(metadata, server)
}

// authorize applies Curve.Authorize to the peer.
func (s *curveSession) authorize(metadata []byte, server bool) error {
	if s.cfg.Curve.Authorize == nil {
		return nil
	}
	s.remote.membership = new(membership)
	p := &s.remote
	err := s.cfg.Curve.Authorize(Candidate{
		Key: p.key, Remote: s.addr, Socket: p.socket, Identity: p.identity, Server: server, metadata: metadata,
		membership: s.remote.membership,
	})
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnauthorized, err)
	}
	return nil
}
