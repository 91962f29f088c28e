package zre

import "fmt"

const identityBytes = 17

var errIdentitySize = fmt.Errorf("%w: expected 17 bytes", ErrIdentity)

// AppendIdentity appends the routing identity that id's DEALER sockets announce: a 1, because
// ZeroMQ reserves identities that start with 0, and the ID (RFC 36, "Interconnection Model").
func AppendIdentity(dst []byte, id ID) []byte { return append(append(dst, 1), id[:]...) }

// ParseIdentity reads the routing identity of a peer's DEALER: 17 bytes, of which the first may be
// anything but 0. RFC 36 requires 1, but C nodes do not check it. An error matches ErrIdentity.
func ParseIdentity(b []byte) (ID, error) {
	if len(b) != identityBytes || b[0] == 0 {
		return ID{}, errIdentitySize
	}
	return ID(b[1:]), nil
}
