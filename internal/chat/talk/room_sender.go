package talk

import (
	"context"

	"github.com/zyremesh/go-zyre/zyre"
)

// entrySize estimates the memory of a room message without its text.
const entrySize = 1 << 10

// A Selection restricts a message to some members. A nil Selection selects all.
type Selection = []zyre.ID

// A RoomSender decides when each member of a room is sent the messages of the local seats.
type RoomSender interface {
	// Send calls send for the present members, and returns its error. If that is nil, it may call send again
	// later, on any goroutine, for members that connect afterwards. size is the memory that send refers to.
	Send(ctx context.Context, room string, size int, send func(context.Context, Selection) error) error
	// Shout is like zyre.Node.Shout for a selection that Send has made, or nil.
	Shout(ctx context.Context, to Selection, room string, text []byte) error
	// Members is like zyre.Node.PeersByGroup for such a selection.
	Members(room string, to Selection) []zyre.Peer
}

// SendThrough makes the chat use s. It must be called before the first message is sent.
func (c *Chat) SendThrough(s RoomSender) { c.roomSender = s }

func (c *Chat) sender() RoomSender {
	if c.roomSender == nil {
		return directSender{c.node}
	}
	return c.roomSender
}

// directSender is the default RoomSender, which serves only the present members.
type directSender struct{ node *zyre.Node }

func (directSender) Send(ctx context.Context, _ string, _ int, send func(context.Context, Selection) error) error {
	return send(ctx, nil)
}

func (s directSender) Shout(ctx context.Context, _ Selection, room string, text []byte) error {
	return s.node.Shout(ctx, room, text)
}

func (s directSender) Members(room string, _ Selection) []zyre.Peer { return s.node.PeersByGroup(room) }
