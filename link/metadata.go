package link

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
)

// peer holds the relevant properties of a peer's READY.
type peer struct {
	socket     SocketType  // empty: the property is missing
	identity   []byte      // a copy; nil: the property is missing or empty
	key        curve.Key   // authenticated by CURVE; zero with NULL
	membership *membership // nil unless Curve.Authorize let it in
	diverts    bool        // it has announced Config.Divert
	leaf       bool        // it has announced Config.Leaf
}

const (
	socketProperty   = "Socket-Type"
	identityProperty = "Identity"
	acksProperty     = "X-Zyre-Acks"
	leafProperty     = "X-Zyre-Leaf"
)

// PeerLeaf reports whether the peer has announced Config.Leaf.
func (c *Conn) PeerLeaf() bool { return c.peer.leaf }

// appendMetadata appends our properties. libzmq compares the names case-sensitively, so they are
// spelled as in the RFC.
//
//	name length (1)  name  value length (4)  value
//
// RFC 23, "The NULL Security Mechanism".
func appendMetadata(dst []byte, c *Config) []byte {
	dst = appendProperty(dst, socketProperty, string(c.Socket))
	if c.Socket.announcesIdentity() {
		dst = appendProperty(dst, identityProperty, string(c.Identity))
	}
	if c.Divert != nil {
		dst = appendProperty(dst, divertProperty, divertVersion)
	}
	if c.Acks {
		dst = appendProperty(dst, acksProperty, "1")
	}
	if c.Leaf {
		dst = appendProperty(dst, leafProperty, "1")
	}
	return dst
}

func appendProperty(dst []byte, name, value string) []byte {
	dst = append(dst, byte(len(name)))
	dst = append(dst, name...)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(value)))
	return append(dst, value...)
}

// parseMetadata reads the properties of a READY. Names are compared case-insensitively; unknown
// ones are skipped; if one is repeated, the first wins.
func parseMetadata(b []byte) (peer, error) {
	var p peer
	var haveSocket, haveIdentity bool
	for count := 0; len(b) > 0; count++ {
		if count == maxProperties {
			return peer{}, fmt.Errorf("%w: more than %d properties", ErrMetadata, maxProperties)
		}
		name, value, rest, err := cutProperty(b)
		if err != nil {
			return peer{}, err
		}
		b = rest
		switch {
		case strings.EqualFold(name, socketProperty) && !haveSocket:
			haveSocket = true
			p.socket = SocketType(value)
		case strings.EqualFold(name, identityProperty) && !haveIdentity:
			haveIdentity = true
			p.identity = append([]byte(nil), value...)
		case strings.EqualFold(name, divertProperty):
			p.diverts = string(value) == divertVersion
		case strings.EqualFold(name, leafProperty):
			p.leaf = true
		}
	}
	return p, nil
}

// cutProperty parses the first property in b. Every length is checked against the remaining bytes.
func cutProperty(b []byte) (name string, value, rest []byte, err error) {
	n := int(b[0])
	b = b[1:]
	if n == 0 {
		return "", nil, nil, fmt.Errorf("%w: property without a name", ErrMetadata)
	}
	if len(b) < n+4 {
		return "", nil, nil, fmt.Errorf("%w: truncated property name", ErrMetadata)
	}
	name = string(b[:n])
	size := binary.BigEndian.Uint32(b[n:])
	b = b[n+4:]
	if uint64(size) > uint64(len(b)) {
		return "", nil, nil, fmt.Errorf("%w: property value of %d bytes exceeds the remaining %d", ErrMetadata, size, len(b))
	}
	return name, b[:size], b[size:], nil
}

// findProperty returns the value of the first property with that name in b,
// which parseMetadata has accepted.
func findProperty(b []byte, want string) ([]byte, bool) {
	for len(b) > 0 {
		name, value, rest, err := cutProperty(b)
		if err != nil {
			return nil, false
		}
		if strings.EqualFold(name, want) {
			return value, true
		}
		b = rest
	}
	return nil, false
}
