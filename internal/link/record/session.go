package record

import (
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
)

const (
	keySize   = 32
	nonceSize = 12

	// recordsPerKey is how many records one key protects. That is at most 2^34 bytes, whereas
	// TLS 1.3 allows 2^38.5 bytes for AES-GCM (RFC 8446, section 5.5).
	recordsPerKey = 1 << 18

	// labelPrefix begins the HKDF info of both directions. It is followed by the name of the
	// cipher and the role of the sender.
	labelPrefix = "zyre records 1 "
)

// Session encrypts and decrypts the records of one connection. One goroutine at a time may call
// Seal, and one at a time Open.
type Session struct {
	// RecordsPerKey is the rekeying interval. The protocol fixes it, but a test may lower it at
	// both ends before the first record.
	RecordsPerKey uint64

	send, receive direction
	cipher        Cipher
	isPlain       bool // see NewPlainSession
	failed        bool // Open has rejected a record
}

// direction is the state of the records in one direction.
type direction struct {
	aead   cipher.AEAD // nil before the first record: most connections send in one direction only
	count  uint64      // records so far
	secret [keySize]byte
	nonce  [nonceSize]byte // a local array would escape to the heap for each record
}

// NewSession returns the session of one end. derive computes HKDF-SHA-256 of the CURVE session
// key for an info string. server is true at the end that was the CURVE server.
func NewSession(c Cipher, derive func(info string) [keySize]byte, server bool) *Session {
	s := &Session{RecordsPerKey: recordsPerKey, cipher: c}
	s.send.secret = derive(labelPrefix + c.String() + " client")
	s.receive.secret = derive(labelPrefix + c.String() + " server")
	if server {
		s.send, s.receive = s.receive, s.send
	}
	return s
}

// Cipher returns the negotiated cipher.
func (s *Session) Cipher() Cipher { return s.cipher }

// Seal appends a record with the payload, which has 1 to MaxPayload bytes and must not overlap
// dst. Records must be sent in the order in which they were sealed. With room for len(payload) +
// MaxOverhead bytes in dst, Seal allocates only when it changes the key.
func (s *Session) Seal(dst, payload []byte) []byte {
	if len(payload) == 0 || len(payload) > MaxPayload {
		panic("invariant: record: a payload has 1 to MaxPayload bytes")
	}
	return s.seal(dst, payload)
}

func (s *Session) seal(dst, payload []byte) []byte {
	s.advance(&s.send)
	start := len(dst)
	dst = appendHeader(dst, len(payload))
	return s.send.aead.Seal(dst, s.send.nonce[:], payload, dst[start:])
}

// Open authenticates the next record, whose header is h, and appends its payload to dst. To
// decrypt in place, pass record[h.Length:h.Length] as dst; any other overlap is not allowed.
// After an error, which matches ErrInvalid, the session rejects all further records.
func (s *Session) Open(dst []byte, h Header, record []byte) ([]byte, error) {
	if s.failed {
		return dst, fmt.Errorf("%w: an earlier record was rejected", ErrInvalid)
	}
	s.advance(&s.receive)
	opened, err := s.receive.aead.Open(dst, s.receive.nonce[:], record[h.Length:], record[:h.Length])
	if err != nil {
		s.failed = true
		return dst, fmt.Errorf("%w: authentication of record %d failed", ErrInvalid, s.receive.count-1)
	}
	return opened, nil
}

// advance sets the key and the nonce of d for its next record.
func (s *Session) advance(d *direction) {
	if !s.isPlain && d.count%s.RecordsPerKey == 0 {
		if err := d.rekey(s.cipher); err != nil {
			panic("invariant: record: HKDF and both ciphers accept keys of 32 bytes: " + err.Error())
		}
	}
	binary.BigEndian.PutUint64(d.nonce[nonceSize-8:], d.count)
	d.count++
}

// rekey derives a key from the secret, and replaces the secret with the next one.
func (d *direction) rekey(c Cipher) error {
	key, err := hkdf.Expand(sha256.New, d.secret[:], "key", keySize)
	if err != nil {
		return err
	}
	defer clear(key)
	next, err := hkdf.Expand(sha256.New, d.secret[:], "next", keySize)
	if err != nil {
		return err
	}
	defer clear(next)
	d.secret = [keySize]byte(next)
	d.aead, err = c.newAEAD(key)
	return err
}
