package curve

import (
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"io"
)

// Server is the accepting side of one handshake. Call Welcome, Initiate and Ready once each, in that
// order. Any error aborts the handshake.
type Server struct {
	own  *Cert
	rand io.Reader

	client        Key        // C'
	public        Key        // S'
	secret        *secretKey // s'
	cookie        sharedKey  // K, used only for this connection's cookie
	clientCounter uint64     // the client's last counter
	out           *Session   // set by Initiate
	next          step
}

// NewServer starts a handshake with a client that is not yet known. own must include its secret key, and
// rand must be cryptographically secure.
func NewServer(own *Cert, rand io.Reader) (*Server, error) {
	if !own.HasSecret() {
		return nil, fmt.Errorf("%w: a secret key is required to accept connections", ErrCert)
	}
	return &Server{own: own, rand: rand}, nil
}

// Welcome processes HELLO and appends WELCOME to dst. It fails if the client does not know the server's
// public key. The methods of [Client] show the command layouts.
//
//	cookie:  long nonce (16)  secretbox of C' (32)  s' (32) under K
func (s *Server) Welcome(dst, hello []byte) ([]byte, error) {
	if err := s.next.advance(first); err != nil {
		return dst, err
	}
	if len(hello) != helloSize {
		return dst, handshakeErr(CmdHello, wrongSize)
	}
	if [versionSize]byte(cut(&hello, versionSize)) != version {
		return dst, handshakeErr(CmdHello, "unsupported version")
	}
	cut(&hello, paddingSize)
	s.client = Key(cut(&hello, keySize))
	s.clientCounter = cutCounter(&hello)
	k, err := deriveSharedKey(s.own.secret, &s.client)
	if err != nil {
		return dst, handshakeErr(CmdHello, err.Error())
	}
	defer clear(k[:])
	n := counterNonce(nonceHello, s.clientCounter)
	if _, ok := k.open(nil, hello, &n); !ok {
		return dst, handshakeErr(CmdHello, decryptFailed)
	}
	s.public, s.secret, err = generateKeyPair(s.rand)
	if err != nil {
		return dst, err
	}
	var random [keySize + 2*longNonce]byte
	if _, err := io.ReadFull(s.rand, random[:]); err != nil {
		return dst, fmt.Errorf("curve: cannot read random bytes for a cookie: %w", err)
	}
	copy(s.cookie[:], random[:])
	long := random[keySize : keySize+longNonce]
	plain := append(make([]byte, 0, keySize+cookieSize), s.public[:]...)
	plain = s.makeCookie(plain, random[keySize+longNonce:])
	n = randomNonce(nonceWelcome, long)
	s.next = second
	return k.seal(append(dst, long...), plain, &n), nil
}

// makeCookie appends the cookie.
func (s *Server) makeCookie(dst, long []byte) []byte {
	var plain [2 * keySize]byte
	copy(plain[:], s.client[:])
	copy(plain[keySize:], s.secret.bytes[:])
	defer clear(plain[:])
	n := randomNonce(nonceCookie, long)
	return s.cookie.seal(append(dst, long...), plain[:], &n)
}

// Initiate processes the INITIATE command. It returns the client's authenticated key and its
// metadata, which the caller may retain. Any client that knows the server's public key can get this
// far, so the caller must authorize the key, and then either call Ready or send ERROR.
func (s *Server) Initiate(initiate []byte) (client Key, metadata []byte, err error) {
	if err := s.next.advance(second); err != nil {
		return Key{}, nil, err
	}
	if len(initiate) < initiateSize {
		return Key{}, nil, handshakeErr(CmdInitiate, wrongSize)
	}
	if !s.checkCookie(cut(&initiate, cookieSize)) {
		return Key{}, nil, handshakeErr(CmdInitiate, "the cookie was not issued by this server")
	}
	counter := cutCounter(&initiate)
	if counter <= s.clientCounter {
		return Key{}, nil, handshakeErr(CmdInitiate, "the nonce did not increase")
	}
	both, err := deriveSharedKey(s.secret, &s.client)
	if err != nil {
		return Key{}, nil, handshakeErr(CmdInitiate, err.Error())
	}
	n := counterNonce(nonceInitiate, counter)
	plain, ok := both.open(nil, initiate, &n)
	if !ok {
		return Key{}, nil, handshakeErr(CmdInitiate, decryptFailed)
	}
	client = Key(cut(&plain, keySize))
	long := cut(&plain, longNonce)
	if err := s.checkVouch(&client, long, cut(&plain, vouchSize)); err != nil {
		return Key{}, nil, err
	}
	s.out = newSession(both, nonceServer, nonceClient, 0, counter)
	s.secret.wipe()
	clear(s.cookie[:])
	s.next = third
	return client, plain, nil
}

// checkCookie reports whether the cookie is the one of this connection.
func (s *Server) checkCookie(cookie []byte) bool {
	n := randomNonce(nonceCookie, cut(&cookie, longNonce))
	plain, ok := s.cookie.open(nil, cookie, &n)
	defer clear(plain)
	return ok && subtle.ConstantTimeCompare(plain[:keySize], s.client[:]) == 1 &&
		subtle.ConstantTimeCompare(plain[keySize:], s.secret.bytes[:]) == 1
}

// checkVouch checks that the owner of client vouches for C', and that the vouch is for this server.
// Without the second check, another server could pass on a vouch that a client has sent to it.
func (s *Server) checkVouch(client *Key, long, vouch []byte) error {
	k, err := deriveSharedKey(s.secret, client)
	if err != nil {
		return handshakeErr(CmdInitiate, err.Error())
	}
	defer clear(k[:])
	n := randomNonce(nonceVouch, long)
	plain, ok := k.open(nil, vouch, &n)
	switch {
	case !ok:
		return handshakeErr(CmdInitiate, "the vouch cannot be decrypted: the client does not own its key")
	case subtle.ConstantTimeCompare(plain[:keySize], s.client[:]) != 1:
		return handshakeErr(CmdInitiate, "the vouch is for another connection")
	case subtle.ConstantTimeCompare(plain[keySize:], s.own.public[:]) != 1:
		return handshakeErr(CmdInitiate, "the vouch is for another server")
	}
	return nil
}

// Ready appends READY to dst, with metadata that only the client can read, and returns the established
// session.
func (s *Server) Ready(dst, metadata []byte) ([]byte, *Session, error) {
	if err := s.next.advance(third); err != nil {
		return dst, nil, err
	}
	s.out.sent++
	dst = binary.BigEndian.AppendUint64(dst, s.out.sent)
	n := counterNonce(nonceReady, s.out.sent)
	return s.out.key.seal(dst, metadata, &n), s.out, nil
}
