package curve

import (
	"encoding/binary"
	"fmt"
	"io"
)

// Client is the connecting side of one handshake. Call Hello, Initiate and Ready once each, in that
// order. Any error aborts the handshake.
type Client struct {
	own    *Cert
	server Key
	rand   io.Reader

	public Key        // C', the ephemeral public key
	secret *secretKey // c'
	hello  *sharedKey // shared key of c' and S
	out    *Session   // set by Initiate
	next   step
}

// step is the state of a handshake.
type step int

const (
	first step = iota
	second
	third
	done
)

// advance checks that the handshake is at step from, and marks it as finished. The caller sets the next
// step on success, so any error aborts the handshake.
func (s *step) advance(from step) error {
	if *s != from {
		return ErrOrder
	}
	*s = done
	return nil
}

// NewClient starts a handshake with the server that has the given public key. own must include its
// secret key. rand, which Hello and Initiate read, must be cryptographically secure.
func NewClient(own *Cert, server Key, rand io.Reader) (*Client, error) {
	if !own.HasSecret() {
		return nil, fmt.Errorf("%w: a secret key is required to connect", ErrCert)
	}
	if server.IsZero() {
		return nil, fmt.Errorf("%w: the server's public key is missing", ErrKey)
	}
	return &Client{own: own, server: server, rand: rand}, nil
}

// Hello appends the HELLO command to dst (RFC 26, "The HELLO Command").
//
//	version (2)  zeros (72)  C' (32)  short nonce (8)  Box[zeros (64)](c'→S)
func (c *Client) Hello(dst []byte) ([]byte, error) {
	if err := c.next.advance(first); err != nil {
		return dst, err
	}
	var err error
	c.public, c.secret, err = generateKeyPair(c.rand)
	if err != nil {
		return dst, err
	}
	c.hello, err = deriveSharedKey(c.secret, &c.server)
	if err != nil {
		return dst, fmt.Errorf("%w: %w", ErrKey, err)
	}
	const counter = 1
	dst = append(dst, version[:]...)
	dst = append(dst, make([]byte, paddingSize)...)
	dst = append(dst, c.public[:]...)
	dst = binary.BigEndian.AppendUint64(dst, counter)
	n := counterNonce(nonceHello, counter)
	c.next = second
	return c.hello.seal(dst, make([]byte, zerosSize), &n), nil
}

// Initiate processes WELCOME and appends INITIATE to dst, with metadata that only the server can
// read (RFC 26, "The WELCOME Command" and "The INITIATE Command").
//
//	WELCOME:   long nonce (16)  Box[S' (32)  cookie (96)](s→C')
//	INITIATE:  cookie (96)  short nonce (8)
//	           Box[C (32)  vouch nonce (16)  vouch (80)  metadata](c'→S')
//	vouch:     Box[C' (32)  S (32)](c→S')
func (c *Client) Initiate(dst, welcome, metadata []byte) ([]byte, error) {
	if err := c.next.advance(second); err != nil {
		return dst, err
	}
	if len(welcome) != welcomeSize {
		return dst, handshakeErr(CmdWelcome, wrongSize)
	}
	n := randomNonce(nonceWelcome, cut(&welcome, longNonce))
	plain, ok := c.hello.open(nil, welcome, &n)
	if !ok {
		return dst, handshakeErr(CmdWelcome, decryptFailed)
	}
	server, cookie := Key(plain[:keySize]), plain[keySize:]
	both, err := deriveSharedKey(c.secret, &server)
	if err != nil {
		return dst, handshakeErr(CmdWelcome, err.Error())
	}
	vouch, err := c.vouch(&server)
	if err != nil {
		return dst, err
	}
	const counter = 2
	dst = append(dst, cookie...)
	dst = binary.BigEndian.AppendUint64(dst, counter)
	plain = append(plain[:0], c.own.public[:]...)
	plain = append(plain, vouch...)
	plain = append(plain, metadata...)
	n = counterNonce(nonceInitiate, counter)
	c.out = newSession(both, nonceClient, nonceServer, counter, 0)
	c.secret.wipe()
	clear(c.hello[:])
	c.next = third
	return both.seal(dst, plain, &n), nil
}

// vouch returns the vouch, preceded by its nonce. It proves to the server that C and C' have the same
// owner.
func (c *Client) vouch(server *Key) ([]byte, error) {
	k, err := deriveSharedKey(c.own.secret, server)
	if err != nil {
		return nil, handshakeErr(CmdWelcome, err.Error())
	}
	defer clear(k[:])
	out := make([]byte, longNonce, longNonce+vouchSize)
	if _, err := io.ReadFull(c.rand, out); err != nil {
		return nil, fmt.Errorf("curve: cannot read random bytes for a nonce: %w", err)
	}
	n := randomNonce(nonceVouch, out)
	var plain [2 * keySize]byte
	copy(plain[:], c.public[:])
	copy(plain[keySize:], c.server[:])
	return k.seal(out, plain[:], &n), nil
}

// Ready processes the READY command (RFC 26, "The READY Command"). It returns the server's
// metadata, which the caller may retain, and the established session.
//
//	short nonce (8)  Box[metadata](s'→C')
func (c *Client) Ready(ready []byte) (metadata []byte, s *Session, err error) {
	if err := c.next.advance(third); err != nil {
		return nil, nil, err
	}
	if len(ready) < readySize {
		return nil, nil, handshakeErr(CmdReady, wrongSize)
	}
	counter := cutCounter(&ready)
	n := counterNonce(nonceReady, counter)
	metadata, ok := c.out.key.open(nil, ready, &n)
	if !ok {
		return nil, nil, handshakeErr(CmdReady, decryptFailed)
	}
	c.out.read = counter
	return metadata, c.out, nil
}
