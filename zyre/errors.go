package zyre

import (
	"errors"

	"github.com/zyremesh/go-zyre/node"
)

// The errors of this package, for errors.Is. The text of a returned error also
// names the peer or the limit, and says what to do.
var (
	// ErrClosed means that the node was closed. Start another one.
	ErrClosed = node.ErrClosed
	// ErrUnknownPeer means that no peer with that ID has entered, or that it
	// has exited. Wait for its Enter event.
	ErrUnknownPeer = node.ErrUnknownPeer
	// ErrInvalidGroup means that the name of a group does not have 1 to 255
	// bytes.
	ErrInvalidGroup = node.ErrInvalidGroup
	// ErrTooLarge means that a message exceeds Limits.Message or Limits.Frames.
	// Send it in parts, or raise the limit at every node.
	ErrTooLarge = node.ErrTooLarge
	// ErrAmbiguousName means that several peers have that name. Choose one by
	// its ID.
	ErrAmbiguousName = errors.New("zyre: ambiguous name")
	// ErrUnconfirmed means that Close has given up messages that peers had not
	// confirmed. They may or may not have arrived.
	ErrUnconfirmed = errors.New("zyre: messages may not have arrived")
	// ErrSlowPeer means that the queue of a peer was full until the context
	// ended. The same error also matches the error of the context.
	ErrSlowPeer = node.ErrSlowPeer
	// ErrInCallback means that a Handle function or an Observer called the node,
	// which would deadlock. Any method that returns an error may return it.
	ErrInCallback = errors.New("zyre: a Handle function or Observer must not call the node: call it from another goroutine")
)
