package gossip

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strconv"
)

// Kind is the id of a message.
type Kind byte

// The messages of ZGOSSIP.
const (
	KindHello Kind = iota + 1
	KindPublish
	KindPing
	KindPong
	KindInvalid
)

var kindNames = [...]string{
	KindHello: "HELLO", KindPublish: "PUBLISH", KindPing: "PING", KindPong: "PONG", KindInvalid: "INVALID",
}

// String returns the name of the message.
func (k Kind) String() string {
	if k >= KindHello && k <= KindInvalid {
		return kindNames[k]
	}
	return fmt.Sprintf("message %d", byte(k))
}

const (
	signature = 0xAAA0
	version   = 1
	headBytes = 4
	ttlBytes  = 4
	maxKey    = 255 // the maximum of a length field with one byte
)

// Msg is a ZGOSSIP message. Key and Value are used by PUBLISH, and by a HELLO that announces an
// extension: see the package comment. They do not contain NUL.
type Msg struct {
	Kind  Kind
	Key   string // 1 to 255 bytes
	Value string
}

// hasBody reports whether Key and Value are sent.
func (m *Msg) hasBody() bool {
	announcesExtension := m.Kind == KindHello && m.Key == observedExtension
	return m.Kind == KindPublish || announcesExtension
}

// Append appends the frame of m. It panics if Key is longer than 255 bytes.
func (m *Msg) Append(dst []byte) []byte {
	dst = append(dst, signature>>8, signature&0xff, byte(m.Kind), version)
	if !m.hasBody() {
		return dst
	}
	if len(m.Key) > maxKey {
		panic("invariant: gossip: a key of " + strconv.Itoa(len(m.Key)) + " bytes reached Append")
	}
	dst = append(append(dst, byte(len(m.Key))), m.Key...)
	dst = append(binary.BigEndian.AppendUint32(dst, uint32(len(m.Value))), m.Value...)
	return append(dst, 0, 0, 0, 0)
}

// Size returns the number of bytes that Append adds.
func (m *Msg) Size() int {
	if !m.hasBody() {
		return headBytes
	}
	return headBytes + 1 + len(m.Key) + 4 + len(m.Value) + ttlBytes
}

// Parse parses a frame, and does not retain it. Bytes after the last field are ignored. On failure,
// m is zero and the error matches ErrMalformed.
func Parse(frame []byte) (m Msg, err error) {
	if len(frame) < headBytes || binary.BigEndian.Uint16(frame) != signature || frame[3] != version {
		return Msg{}, errHead
	}
	kind := Kind(frame[2])
	switch {
	case kind < KindHello || kind > KindInvalid:
		return Msg{}, errUnknown
	case kind == KindPublish:
		return parseBody(kind, frame[headBytes:])
	case kind == KindHello:
		if m, err := parseBody(kind, frame[headBytes:]); err == nil && m.hasBody() {
			return m, nil
		}
	}
	return Msg{Kind: kind}, nil
}

// parseBody parses the key and the value of a message.
func parseBody(kind Kind, rest []byte) (Msg, error) {
	if len(rest) == 0 || len(rest)-1 < int(rest[0]) {
		return Msg{}, errTruncated
	}
	end := 1 + int(rest[0])
	key, rest := rest[1:end], rest[end:]
	if len(rest) < 4 || uint64(len(rest)) < 4+uint64(binary.BigEndian.Uint32(rest))+ttlBytes {
		return Msg{}, errTruncated
	}
	value := rest[4 : 4+binary.BigEndian.Uint32(rest)]
	switch {
	case len(key) == 0:
		return Msg{}, errNoKey
	case bytes.IndexByte(key, 0) >= 0, bytes.IndexByte(value, 0) >= 0:
		return Msg{}, errNUL
	}
	return Msg{Kind: kind, Key: string(key), Value: string(value)}, nil
}
