package zre

import (
	"bytes"
	"fmt"

	"github.com/google/uuid"
)

// ID is a node's identity: the 16 raw bytes of its UUID (RFC 36, "Node
// Identification and Life-cycle"). It is compared as bytes, never as text.
type ID [16]byte

const (
	upperHex    = "0123456789ABCDEF"
	bracedBytes = 38 // uuid.Parse does not validate the braces
)

// ParseID parses 32 hex digits of either case, with or without dashes, braces or a urn:uuid:
// prefix.
func ParseID(s string) (ID, error) {
	u, err := uuid.Parse(s)
	hasWrongBraces := len(s) == bracedBytes && (s[0] != '{' || s[bracedBytes-1] != '}')
	if err != nil || hasWrongBraces {
		return ID{}, fmt.Errorf("zre: %.64q is not a node ID: expected 32 hex digits, with optional dashes and braces", s)
	}
	return ID(u), nil
}

// String returns the ID as 32 upper-case hex digits, the form used in events, gossip keys, ELECT
// and LEADER.
func (id ID) String() string {
	text := id.digits()
	return string(text[:])
}

// digits is separate so that only the conversion is inlined, which often needs no allocation.
//
//go:noinline // saves space
func (id ID) digits() (text [2 * len(ID{})]byte) {
	for i, b := range id {
		text[2*i] = upperHex[b>>4]
		text[2*i+1] = upperHex[b&15]
	}
	return text
}

// IsZero reports whether id is unset.
func (id ID) IsZero() bool { return id == ID{} }

// Compare orders IDs by their bytes, as elections do: -1, 0 or +1.
func (id ID) Compare(other ID) int { return bytes.Compare(id[:], other[:]) }

// MarshalText implements encoding.TextMarshaler, using the format of String.
func (id ID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText accepts the same forms as ParseID.
func (id *ID) UnmarshalText(b []byte) (err error) {
	*id, err = ParseID(string(b))
	return err
}
