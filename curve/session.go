package curve

import (
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
)

// The flags in the first byte of a record. RFC 26, "The MESSAGE Command". As in libzmq, COMMAND is 0x02
// here, not 0x04 as in a ZMTP frame.
const (
	FlagMore    = 0x01 // another frame of the same message follows
	FlagCommand = 0x02 // the data is a ZMTP command
)

// messageName is the prefix of a MESSAGE body.
const messageName = "\x07MESSAGE"

// SealedOverhead is the number of bytes that Seal adds to a record. A record is one byte of flags,
// followed by data.
const SealedOverhead = len(messageName) + shortNonce + boxOverhead

// Session encrypts and decrypts the traffic after the handshake. Seal and Open may run concurrently with
// each other, but each must be called by only one goroutine at a time.
type Session struct {
	key *sharedKey // derived from this connection's ephemeral keys

	sent    uint64 // the counter sent last
	sendKey recordKey
	read    uint64 // the counter received last
	readKey recordKey
}

func newSession(key *sharedKey, send, read string, sent, received uint64) *Session {
	return &Session{
		key:  key,
		sent: sent, sendKey: newRecordKey(key, send),
		read: received, readKey: newRecordKey(key, read),
	}
}

// DeriveKey returns a secret key that only the two ends of this connection can compute:
// HKDF-SHA-256 of the ephemeral session key, with an empty salt and the given info. Keys for
// different info strings are independent, and none reveals the session key.
func (s *Session) DeriveKey(info string) [32]byte {
	key, err := hkdf.Key(sha256.New, s.key[:], nil, info, keySize)
	if err != nil {
		panic("invariant: curve: HKDF can derive 32 bytes: " + err.Error())
	}
	defer clear(key)
	return [keySize]byte(key)
}

// Seal encrypts record, and appends the resulting MESSAGE body to dst. record must contain at least its
// flags, must not overlap dst, and is not retained. Seal does not allocate if dst has capacity for
// len(record) + SealedOverhead more bytes. Records must reach the peer in the order in which they were
// sealed.
func (s *Session) Seal(dst, record []byte) []byte {
	s.sent++
	dst = append(dst, messageName...)
	dst = binary.BigEndian.AppendUint64(dst, s.sent)
	return s.sendKey.seal(dst, record, s.sent)
}

// Open decrypts a MESSAGE body, and appends its record of len(body) - SealedOverhead bytes to dst. body
// must not overlap dst, and is not retained. The error matches [ErrRecord]; after an error, the
// connection must not be trusted.
//
// RFC 26 allows gaps in the nonce counter, which would let an on-path attacker remove a record, and with
// it a frame or the end of a message. No implementation leaves gaps, so Open requires consecutive
// values.
func (s *Session) Open(dst, body []byte) ([]byte, error) {
	if len(body) <= SealedOverhead || string(body[:len(messageName)]) != messageName {
		return dst, fmt.Errorf("%w: not a MESSAGE", ErrRecord)
	}
	body = body[len(messageName):]
	counter := cutCounter(&body)
	if counter != s.read+1 {
		return dst, fmt.Errorf("%w: received counter %d after %d: a message is repeated, missing or out of order", ErrRecord, counter, s.read)
	}
	start := len(dst)
	out, ok := s.readKey.open(dst, body, counter)
	if !ok {
		return dst, fmt.Errorf("%w: forged or damaged", ErrRecord)
	}
	if out[start]&^(FlagMore|FlagCommand) != 0 {
		return out[:start], fmt.Errorf("%w: flags %#02x", ErrRecord, out[start])
	}
	s.read = counter
	return out, nil
}
