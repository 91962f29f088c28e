package curve

import "errors"

// Errors returned by this package. Test for them with errors.Is. No error includes a secret.
var (
	// ErrKey means that a key is malformed or cryptographically unsafe.
	ErrKey = errors.New("curve: not a key")
	// ErrZ85 means that a string is not valid Z85, or that data cannot be encoded as Z85.
	ErrZ85 = errors.New("curve: not Z85")
	// ErrCert means that a certificate cannot be read or used.
	ErrCert = errors.New("curve: bad certificate")
	// ErrHandshake means that the peer's command is malformed, or was encrypted with different keys. The
	// caller must close the connection without replying.
	ErrHandshake = errors.New("curve: handshake failed")
	// ErrRecord means that a MESSAGE is malformed, forged, replayed or out of order. The caller must
	// close the connection without replying.
	ErrRecord = errors.New("curve: bad record")
	// ErrOrder means that a handshake method was called twice or out of order.
	ErrOrder = errors.New("curve: handshake steps in the wrong order")
)
