package link

import (
	"errors"
	"fmt"
	"io"
	"os"
)

// Errors that terminate a connection or a handshake; match them with errors.Is. Any other error
// comes from the network, such as a reset or an unreachable host.
var (
	// ErrProtocol means that the peer sent something that ZMTP does not allow.
	ErrProtocol = errors.New("link: ZMTP protocol violation")
	// ErrTooLarge means that a frame, message, command or frame count exceeds Limits.
	ErrTooLarge = errors.New("link: limit exceeded")
	// ErrTimeout means that a handshake step took longer than Limits.Handshake.
	ErrTimeout = errors.New("link: handshake timed out")
	// ErrGreeting means that the other end does not speak ZMTP, or not in a version that this end
	// supports.
	ErrGreeting = errors.New("link: not a ZMTP 3 greeting")
	// ErrMechanism means that the peer uses a different security mechanism.
	ErrMechanism = errors.New("link: security mechanism mismatch")
	// ErrMetadata means that READY is malformed or lacks the socket type.
	ErrMetadata = errors.New("link: malformed READY")
	// ErrSocketType means that the peer's socket type is incompatible with ours.
	ErrSocketType = errors.New("link: socket type not accepted")
	// ErrIdentity means that Config.CheckIdentity refused the peer's identity.
	ErrIdentity = errors.New("link: identity not accepted")
	// ErrSecurity means that the peer does not have the expected keys, or that the handshake was
	// tampered with.
	ErrSecurity = errors.New("link: CURVE handshake failed")
	// ErrUnauthorized means that Curve.Authorize refused the peer.
	ErrUnauthorized = errors.New("link: peer not authorized")
	// ErrSilent means that the peer sent nothing within the TTL that it announced in a PING.
	ErrSilent = errors.New("link: peer stopped responding")
	// ErrUnfinished means that partly received messages exceeded the memory budget Config.Unfinished,
	// and that this connection's message had been stalled the longest.
	ErrUnfinished = errors.New("link: incomplete messages exceed the memory limit")
	// ErrConfig means that the caller passed an invalid Config.
	ErrConfig = errors.New("link: bad configuration")
)

// errReset is the error of a connection that Conn.Reset has closed.
var errReset = errors.New("link: connection reset by this end")

// PeerError is an ERROR command, with which the peer refuses the connection and gives a reason.
type PeerError struct {
	Reason string // as sent, up to 255 bytes, not necessarily UTF-8
}

func (e *PeerError) Error() string {
	return fmt.Sprintf("link: peer refused the connection: %q", e.Reason)
}

// tooLarge returns an error that describes which limit was exceeded.
func tooLarge(what string, size, limit uint64) error {
	return fmt.Errorf("%w: %s of %d, limit %d", ErrTooLarge, what, size, limit)
}

// handshakeError wraps the error of a failed handshake in the matching sentinel error.
func handshakeError(err error, limits Limits) error {
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return fmt.Errorf("%w: %v", ErrTimeout, limits.Handshake)
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("link: peer closed the connection during the handshake: %w", io.ErrUnexpectedEOF)
	}
	return err
}
