package gossip

import (
	"errors"
	"fmt"
)

// The errors of this package, for errors.Is.
var (
	// ErrMalformed means that a frame is not a message of ZGOSSIP version 1. The receiver
	// drops it and keeps the connection.
	ErrMalformed = errors.New("gossip: not a ZGOSSIP message")
	// ErrTuple means that a tuple does not contain a valid node ID and endpoint.
	ErrTuple = errors.New("gossip: invalid node tuple")
	// ErrStopped means that the engine has stopped.
	ErrStopped = errors.New("gossip: stopped")
)

// These errors are allocated once, because peers can cause them at any rate.
var (
	errHead      = fmt.Errorf("%w: invalid header: expected the signature 0xAAA0, a message ID and version 1", ErrMalformed)
	errUnknown   = fmt.Errorf("%w: unknown id", ErrMalformed)
	errTruncated = fmt.Errorf("%w: PUBLISH is truncated", ErrMalformed)
	errNUL       = fmt.Errorf("%w: PUBLISH has a NUL byte in a string", ErrMalformed)
	errNoKey     = fmt.Errorf("%w: PUBLISH with an empty key", ErrMalformed)
)
