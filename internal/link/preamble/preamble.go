// Package preamble encodes the request that a node of this library can send to a peer's inbox
// port instead of a ZMTP greeting. A preamble asks the inbox to use the connection for something
// else: a reverse connection, another listener, or relaying. docs/protocols/paths.md specifies
// it. The package is pure.
package preamble

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// Mark is the first byte of a preamble. A ZMTP greeting starts with 0xFF.
	Mark = 0xFE
	// Size is the length of a preamble in bytes.
	Size = signedSize + macSize

	signedSize = 52
	macSize    = 16
	macLabel   = "go-zyre preamble 1"
)

// Kind is the type of request in a preamble.
type Kind byte

// The kinds of preambles.
const (
	// Reverse offers the connection as the receiver's mailbox to the sender. Port is the
	// sender's inbox port, and Number is the receiver's mailbox that it replaces, or 0.
	Reverse Kind = 1 + iota
	// Callback delivers a connection that the receiver has requested with the nonce Number.
	Callback
	// Listener asks for the receiver's listener on Port.
	Listener
	// Relay asks the receiver to forward the connection to Peer.
	Relay
	// Relayed announces that the sender forwards the connection from Peer.
	Relayed
	// Stream opens a stream: see docs/protocols/streams.md. Its port is sent later, in the
	// handshake, which is encrypted if the mesh is.
	Stream
)

// Preamble is a request to an inbox. Fields that its Kind does not use are zero.
type Preamble struct {
	Kind    Kind
	From    zre.ID // the sender
	Peer    zre.ID
	Port    uint16
	Number  uint64
	Counter uint64 // increases with each preamble of the sender, so that a replay is detected
	MAC     [macSize]byte
}

// Append appends the encoding of p to dst.
func (p *Preamble) Append(dst []byte) []byte {
	return append(p.appendSigned(dst), p.MAC[:]...)
}

func (p *Preamble) appendSigned(dst []byte) []byte {
	dst = append(dst, Mark, byte(p.Kind))
	dst = append(dst, p.From[:]...)
	dst = append(dst, p.Peer[:]...)
	dst = binary.BigEndian.AppendUint16(dst, p.Port)
	dst = binary.BigEndian.AppendUint64(dst, p.Number)
	return binary.BigEndian.AppendUint64(dst, p.Counter)
}

// Parse decodes a preamble without authenticating it. The error is Malformed.
func Parse(b []byte) (Preamble, error) {
	if len(b) != Size || b[0] != Mark {
		return Preamble{}, Malformed
	}
	p := Preamble{
		Kind:    Kind(b[1]),
		From:    zre.ID(b[2:18]),
		Peer:    zre.ID(b[18:34]),
		Port:    binary.BigEndian.Uint16(b[34:]),
		Number:  binary.BigEndian.Uint64(b[36:]),
		Counter: binary.BigEndian.Uint64(b[44:]),
		MAC:     [macSize]byte(b[signedSize:]),
	}
	if p.From.IsZero() || !p.isComplete() {
		return Preamble{}, Malformed
	}
	return p, nil
}

// isComplete reports whether p has a known kind, and the fields that this kind requires.
func (p *Preamble) isComplete() bool {
	switch p.Kind {
	case Reverse, Listener:
		return p.Port != 0
	case Callback:
		return p.Number != 0
	case Relay, Relayed:
		return !p.Peer.IsZero() && p.Peer != p.From
	case Stream:
		return true
	}
	return false
}

// Sign sets p.MAC. token is the session token that the sender's HELLO gave to the receiver.
func (p *Preamble) Sign(token uint64) { p.MAC = p.mac(token) }

// SignedWith reports whether Sign has set p.MAC with this token.
func (p *Preamble) SignedWith(token uint64) bool {
	want := p.mac(token)
	return hmac.Equal(p.MAC[:], want[:])
}

func (p *Preamble) mac(token uint64) [macSize]byte {
	h := hmac.New(sha256.New, binary.BigEndian.AppendUint64(nil, token))
	h.Write(p.appendSigned([]byte(macLabel)))
	return [macSize]byte(h.Sum(nil))
}
