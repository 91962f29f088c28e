package wire

import (
	"errors"
	"fmt"
)

// ErrMalformed is returned for a frame that is not a valid FILEMQ 2 message. The receiver drops the
// frame and keeps the connection open.
var ErrMalformed = errors.New("filemq: not a FILEMQ message")

// These errors are allocated once, because peers can cause them at any rate.
var (
	errHead      = fmt.Errorf("%w: invalid header: expected the signature 0xAAA3 and a message ID", ErrMalformed)
	errUnknown   = fmt.Errorf("%w: unknown id", ErrMalformed)
	errTruncated = fmt.Errorf("%w: truncated", ErrMalformed)
	errLong      = fmt.Errorf("%w: a string or chunk exceeds its limit or the message size", ErrMalformed)
	errOp        = fmt.Errorf("%w: CHEEZBURGER with an unknown operation", ErrMalformed)
)
