package zyre

import (
	"errors"

	"github.com/zyremesh/go-zyre/internal/zyre/topic"
	"github.com/zyremesh/go-zyre/node"
)

// Errors of this package, for use with errors.Is. The text of a returned error also
// identifies the peer or the limit, and suggests a remedy.
var (
	// ErrClosed means that the node was closed, or the subscription or layer that returns it.
	ErrClosed = node.ErrClosed
	// ErrUnknownPeer means that the peer has not connected yet, or has left. Wait for its Enter
	// event, or call Node.WaitPeer.
	ErrUnknownPeer = node.ErrUnknownPeer
	// ErrInvalidGroup means that a group name is not 1 to 255 bytes of valid UTF-8.
	ErrInvalidGroup = node.ErrInvalidGroup
	// ErrInvalidTopic means that a topic or filter is malformed, or exceeds a limit. The text
	// gives the reason.
	ErrInvalidTopic = topic.ErrInvalid
	// ErrTooLarge means that a message exceeds Limits.Message or Limits.Frames. Split the message,
	// or raise the limit on every node. Join and Subscribe also return it if the node has too many
	// groups or subscriptions.
	ErrTooLarge = node.ErrTooLarge
	// ErrAmbiguousName means that several peers use the same name. Select one by its
	// ID.
	ErrAmbiguousName = errors.New("zyre: ambiguous name")
	// ErrUnconfirmed means that the node stopped waiting for a peer that had not answered. Flush, Close
	// and layers return it for data that was not acknowledged, and may or may not have been delivered.
	// WaitDiscovery returns it, with a text of its own, for a node that cannot be reached.
	ErrUnconfirmed = errors.New("zyre: messages may not have arrived")
	// ErrSlowPeer means that the outgoing queue to a peer is full. Methods that block return it
	// only once their context is done, and the error then also matches the context's error.
	ErrSlowPeer = node.ErrSlowPeer
	// ErrInCallback means that a Handle function or an Observer called the node or one of its
	// layers, which would freeze the node. Any method that returns an error may return it.
	ErrInCallback = errors.New("zyre: a Handle function or Observer must not call the node: call it from another goroutine")
)
