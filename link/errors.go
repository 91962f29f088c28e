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
	// ErrProtocol: the peer sent something that ZMTP does not allow.
	ErrProtocol = errors.New("link: ZMTP protocol violation")
	// ErrTooLarge: a frame, message, command or frame count above Limits.
	ErrTooLarge = errors.New("link: limit exceeded")
	// ErrTimeout: no handshake within Limits.Handshake.
	ErrTimeout = errors.New("link: handshake timed out")
	// ErrGreeting: the other end does not speak ZMTP, or not in a version that this end supports.
	ErrGreeting = errors.New("link: not a ZMTP 3 greeting")
	// ErrMechanism: the peer uses another security mechanism.
	ErrMechanism = errors.New("link: security mechanism mismatch")
	// ErrMetadata: READY is malformed or lacks the socket type.
	ErrMetadata = errors.New("link: malformed READY")
	// ErrSocketType: the peer's socket type does not go with ours.
	ErrSocketType = errors.New("link: socket type not accepted")
	// ErrIdentity: Config.CheckIdentity refused the peer's identity.
	ErrIdentity = errors.New("link: identity not accepted")
	// ErrSecurity: the peer does not have the keys that it should have, or
	// somebody has tampered with the handshake.
	ErrSecurity = errors.New("link: CURVE handshake failed")
	// ErrUnauthorized: Curve.Authorize refused the peer.
	ErrUnauthorized = errors.New("link: peer not authorized")
	// ErrSilent: the peer announced in a PING how soon it would send again,
	// and did not.
	ErrSilent = errors.New("link: peer stopped responding")
	// ErrUnfinished: the messages that had arrived in part took more memory than
	// Config.Unfinished allows, and this connection's made the least progress.
	ErrUnfinished = errors.New("link: too much memory in unfinished messages")
	// ErrConfig: a Config that cannot work; the caller's error.
	ErrConfig = errors.New("link: bad configuration")
)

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
