package zre

import (
	"errors"
	"fmt"
)

// Errors returned by this package; match them with errors.Is. The error text includes the field and
// the offending values. It quotes endpoints, which are short, but no other input.
var (
	// ErrForeign means that a message is not ZRE version 2. The receiver drops it and keeps the
	// connection. RFC 36, "Protocol Signature" and "Versioning".
	ErrForeign = errors.New("zre: not a ZRE version 2 message")
	// ErrMalformed means that a ZRE message is truncated, exceeds a limit, or has an empty group. As
	// its sequence cannot be trusted either, the receiver closes the connection.
	ErrMalformed = errors.New("zre: malformed message")
	// ErrInvalid means that an outgoing message failed validation.
	ErrInvalid = errors.New("zre: invalid message")
	// ErrNotBeacon means that a datagram is not a beacon of version 1 or 3.
	ErrNotBeacon = errors.New("zre: not a ZRE beacon")
	// ErrBeaconKey means that the key in a secure beacon starts with a zero byte, which C nodes treat as
	// no key.
	ErrBeaconKey = errors.New("zre: the key of a secure beacon starts with a zero byte")
	// ErrIdentity means that a routing identity does not belong to a ZRE node.
	ErrIdentity = errors.New("zre: not the routing identity of a ZRE node")
	// ErrEndpoint means that a string is not a supported endpoint.
	ErrEndpoint = errors.New("zre: not a usable endpoint")
)

// These errors are allocated once, because peers can cause them at any rate.
var (
	errNoFrame       = fmt.Errorf("%w: no header frame", ErrForeign)
	errSignature     = fmt.Errorf("%w: signature is not 0xAAA1", ErrForeign)
	errVersion       = fmt.Errorf("%w: version is not 2", ErrForeign)
	errHeadTruncated = fmt.Errorf("%w: header frame ends before the sequence number", ErrMalformed)

	errBeaconSize    = fmt.Errorf("%w: expected 22 or 54 bytes", ErrNotBeacon)
	errBeaconPrefix  = fmt.Errorf("%w: does not start with ZRE", ErrNotBeacon)
	errBeaconVersion = fmt.Errorf("%w: version is not 1, or 3 with a key", ErrNotBeacon)
)
