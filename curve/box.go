package curve

import (
	"encoding/binary"

	"golang.org/x/crypto/nacl/secretbox"
)

const (
	boxOverhead = secretbox.Overhead // 16
	nonceSize   = 24
	shortNonce  = 8  // a counter, after a 16-byte prefix
	longNonce   = 16 // random, after an 8-byte prefix
)

// The nonce prefixes. RFC 26, "High-level Grammar"; those for MESSAGE follow libzmq.
const (
	nonceHello    = "CurveZMQHELLO---"
	nonceInitiate = "CurveZMQINITIATE"
	nonceReady    = "CurveZMQREADY---"
	nonceClient   = "CurveZMQMESSAGEC" // client to server
	nonceServer   = "CurveZMQMESSAGES" // server to client
	nonceWelcome  = "WELCOME-"
	nonceCookie   = "COOKIE--"
	nonceVouch    = "VOUCH---"
)

// nonce is a fixed prefix, followed by a counter or random bytes.
type nonce [nonceSize]byte

// counterNonce builds the full nonce from a short nonce.
func counterNonce(text string, n uint64) (v nonce) {
	copy(v[:], text)
	binary.BigEndian.PutUint64(v[nonceSize-shortNonce:], n)
	return v
}

// randomNonce builds the full nonce from a long nonce, which must be longNonce bytes.
func randomNonce(text string, random []byte) (v nonce) {
	copy(v[:], text)
	copy(v[nonceSize-longNonce:], random)
	return v
}

// seal appends the encryption of plain to dst. They must not overlap.
func (k *sharedKey) seal(dst, plain []byte, n *nonce) []byte {
	return secretbox.Seal(dst, plain, (*[nonceSize]byte)(n), (*[keySize]byte)(k))
}

// open appends the decryption of box to dst. ok is false if authentication fails.
func (k *sharedKey) open(dst, box []byte, n *nonce) (out []byte, ok bool) {
	return secretbox.Open(dst, box, (*[nonceSize]byte)(n), (*[keySize]byte)(k))
}
