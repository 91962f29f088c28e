package wire

import (
	"fmt"
)

// Kind is the type of a message.
type Kind byte

// The messages of FILEMQ.
const (
	OHAI        Kind = 1
	OHAIOK      Kind = 4
	ICANHAZ     Kind = 5
	ICANHAZOK   Kind = 6
	NOM         Kind = 7
	CHEEZBURGER Kind = 8
	HUGZ        Kind = 9
	HUGZOK      Kind = 10
	KTHXBAI     Kind = 11
	SRSLY       Kind = 128
	RTFM        Kind = 129
)

// String returns the name of the message.
func (k Kind) String() string {
	switch k {
	case OHAI:
		return "OHAI"
	case OHAIOK:
		return "OHAI-OK"
	case ICANHAZ:
		return "ICANHAZ"
	case ICANHAZOK:
		return "ICANHAZ-OK"
	case NOM:
		return "NOM"
	case CHEEZBURGER:
		return "CHEEZBURGER"
	case HUGZ:
		return "HUGZ"
	case HUGZOK:
		return "HUGZ-OK"
	case KTHXBAI:
		return "KTHXBAI"
	case SRSLY:
		return "SRSLY"
	case RTFM:
		return "RTFM"
	}
	return fmt.Sprintf("message %d", byte(k))
}

// Op is the file operation of a CHEEZBURGER.
type Op byte

// The operations. RFC 35, "The CHEEZBURGER Command".
const (
	Create Op = 1 // create or replace
	Delete Op = 2
)

// Protocol and Version are the fields of an OHAI.
const (
	Protocol = "FILEMQ"
	Version  = 2
)

// Msg is a message. Each Kind uses some of the fields.
type Msg struct {
	Kind Kind

	Protocol string // OHAI: up to 255 bytes
	Version  uint16

	Path    string // ICANHAZ: the path to subscribe to, up to MaxPath bytes
	Options Hash
	Cache   Hash

	Credit   uint64 // NOM: bytes
	Sequence uint64 // NOM, CHEEZBURGER

	Op      Op
	Name    string // the file's virtual path, up to MaxPath bytes
	Offset  uint64 // offset of Chunk in the file, in bytes
	EOF     bool   // Chunk is empty and the file ends at Offset
	Headers Hash
	Chunk   []byte // in a parsed message, it shares the memory of the frame

	Reason string // SRSLY, RTFM: up to 255 bytes
}

// Hello returns an OHAI message for the supported protocol version.
func Hello() Msg { return Msg{Kind: OHAI, Protocol: Protocol, Version: Version} }
