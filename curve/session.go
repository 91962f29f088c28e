package curve

import (
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
)

// The flags of a record, its first byte. RFC 26, "The MESSAGE Command"; that
// COMMAND is 02 here and not 04, as libzmq has it.
const (
	FlagMore    = 0x01 // another frame of the same message follows
	FlagCommand = 0x02 // the data is a ZMTP command
)

// messageName is what the body of a MESSAGE begins with.
const messageName = "\x07MESSAGE"

// SealedOverhead is the size of a MESSAGE's body without the record in it, in bytes. A record is one
// byte of flags, and data.
const SealedOverhead = len(messageName) + shortNonce + boxOverhead

// Session encrypts and decrypts the traffic after the handshake. One goroutine at a time may call
// Seal, and one Open.
type Session struct {
	key *sharedKey // of the keys of this connection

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

// Seal appends the body of the MESSAGE that carries record, which needs at
// least its flags. It does not keep record, which must not overlap dst. It
// allocates nothing if dst has room for len(record) + SealedOverhead. Records
// have to reach the peer in the order in which they were sealed.
func (s *Session) Seal(dst, record []byte) []byte {
	s.sent++
	dst = append(dst, messageName...)
	dst = binary.BigEndian.AppendUint64(dst, s.sent)
	return s.sendKey.seal(dst, record, s.sent)
}

// Open takes the body of a MESSAGE and appends the record that it carries, len(body)
// - SealedOverhead bytes. It does not keep body, which must not overlap dst.
// The error matches ErrRecord; nothing after it can be trusted.
//
// RFC 26 lets a counter skip numbers. An attacker between the peers could then remove a record, and
// with it one frame of a message, or its end. No implementation skips numbers, so Open demands the
// next one.
func (s *Session) Open(dst, body []byte) ([]byte, error) {
	if len(body) <= SealedOverhead || string(body[:len(messageName)]) != messageName {
		return dst, fmt.Errorf("%w: not a MESSAGE", ErrRecord)
	}
	body = body[len(messageName):]
	counter := cutCounter(&body)
	if counter != s.read+1 {
		return dst, fmt.Errorf("%w: number %d after %d: repeated, missing or out of order", ErrRecord, counter, s.read)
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
