package talk

import (
	"context"
	"slices"

	"github.com/zyremesh/go-zyre/zyre"
)

// entrySize estimates the memory of a room message without its text.
const entrySize = 1 << 10

// A Selection restricts a message to the members for which it returns true. A nil Selection selects all.
type Selection = func(zyre.ID) bool

// A RoomSender decides when each member of a room is sent the messages of the local seats.
type RoomSender interface {
	// Send calls send for the present members, and returns its error. If that is nil, it may call send again
	// later, on any goroutine, for members that connect afterwards. size is the memory that send refers to.
	Send(ctx context.Context, room string, size int, send func(context.Context, Selection) error) error
	// Shout is like zyre.Node.Shout for a selection that Send has made, or nil.
	Shout(ctx context.Context, to Selection, room string, text []byte) error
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

// membersOf returns the selected members of a room.
func (c *Chat) membersOf(room string, to Selection) []zyre.Peer {
	return slices.DeleteFunc(c.node.PeersByGroup(room), func(p zyre.Peer) bool { return to != nil && !to(p.ID) })
}
