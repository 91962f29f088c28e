package zre

import (
	"errors"
	"fmt"
)

// Errors returned by this package; match them with errors.Is. The error text includes the field and
// the offending values. It quotes endpoints, which are short, but no other input.
var (
	// ErrForeign: not a message of ZRE version 2. The receiver drops it and
	// keeps the connection. RFC 36, "Protocol Signature" and "Versioning".
	ErrForeign = errors.New("zre: not a ZRE version 2 message")
	// ErrMalformed: a ZRE message that is truncated, exceeds a limit, or has an empty group. As its
	// sequence cannot be trusted either, the receiver closes the connection.
	ErrMalformed = errors.New("zre: malformed message")
	// ErrInvalid: a message that must not be sent.
	ErrInvalid = errors.New("zre: invalid message")
	// ErrNotBeacon: a datagram that is not a beacon of version 1 or 3.
	ErrNotBeacon = errors.New("zre: not a ZRE beacon")
	// ErrBeaconKey: a secure beacon whose key starts with a zero byte, which C nodes treat as no key.
	ErrBeaconKey = errors.New("zre: the key of a secure beacon starts with a zero byte")
	// ErrIdentity: a routing identity that is not that of a ZRE node.
	ErrIdentity = errors.New("zre: not the routing identity of a ZRE node")
	// ErrEndpoint: a text that is not an endpoint this package can use.
	ErrEndpoint = errors.New("zre: not a usable endpoint")
)

// Strangers can send these as fast as they like, so they are made once.
var (
	errNoFrame   = fmt.Errorf("%w: no header frame", ErrForeign)
	errSignature = fmt.Errorf("%w: signature is not AA A1", ErrForeign)
	errVersion   = fmt.Errorf("%w: version is not 2", ErrForeign)
	errHeadCut   = fmt.Errorf("%w: header frame ends before the sequence", ErrMalformed)

	errBeaconSize    = fmt.Errorf("%w: expected 22 or 54 bytes", ErrNotBeacon)
	errBeaconPrefix  = fmt.Errorf("%w: does not start with ZRE", ErrNotBeacon)
	errBeaconVersion = fmt.Errorf("%w: version is not 1, or 3 with a key", ErrNotBeacon)
)
