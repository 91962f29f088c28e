package stream

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"

	"github.com/zyremesh/go-zyre/node"
)

var (
	errNodeClosed  = describe("use of closed network connection: the node is closed", net.ErrClosed, node.ErrClosed)
	errNoListener  = describe("connection refused: the node does not listen on this port", syscall.ECONNREFUSED)
	errUnsupported = describe("the peer does not support streams: it runs another implementation", errors.ErrUnsupported)
	errTruncated   = describe("unexpected EOF: the connection ended before the peer closed the stream", io.ErrUnexpectedEOF)

	errRevoked    = reset("the peer's key was revoked")
	errPathLost   = reset("the network path to the peer has changed or failed")
	errUnfinished = reset("incomplete records and messages exceed the memory limit set by Limits.Unfinished")
	errNotQueued  = reset("the listener was closed")

	errTooMany      = errors.New("too many streams")
	errUnauthorized = errors.New("the peer refused this node: not authorized")
	errNoSession    = errors.New("the peer has no session with this node")
	errMalformed    = errors.New("malformed stream handshake")
)

// describedError has a text of its own, and matches its causes with errors.Is.
type describedError struct {
	text   string
	causes []error
}

func describe(text string, causes ...error) error { return &describedError{text, causes} }

// reset returns the error of a stream that has ended abnormally.
func reset(why string) error { return describe("connection reset: "+why, syscall.ECONNRESET) }

func (e *describedError) Error() string   { return e.text }
func (e *describedError) Unwrap() []error { return e.causes }

// Timeout is needed because net.OpError asks only the error that it wraps directly.
func (e *describedError) Timeout() bool {
	return errors.Is(e, context.DeadlineExceeded) || isDeadline(e)
}

func isDeadline(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }

// withoutSocket strips the addresses of the underlying socket from err.
func withoutSocket(err error) error {
	if op, ok := err.(*net.OpError); ok {
		return op.Err
	}
	return err
}
