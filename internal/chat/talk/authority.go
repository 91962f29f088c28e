package talk

import (
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/zyre"
)

// ErrProgram means that a seat may not send to a peer, because that peer is a program other than the chat.
var ErrProgram = errors.New("the receiver is a program: only the chat's host can send to programs, and only from the host's own machine")

// ReachesPrograms reports whether this seat may send anything to peers other than chats.
//
// A program sees only the sending node, so it attributes everything to the host's key, name and roles.
// Only the sender can prevent that, and every path that leaves the chat protocol must check this method.
// Guests reach programs only on an unencrypted mesh, where the node has no authority to borrow. Linked
// devices never do, because nothing in their plain text would distinguish them from the host.
func (s *Seat) ReachesPrograms() bool {
	switch {
	case s.isDevice:
		return false
	case s.guest != "":
		return !s.chat.isEncrypted
	}
	return true
}

// DeviceSeat returns the seat through which the host's linked devices send. It writes under the host's name
// and sees what the host sees, but does not reach programs. Use Host to watch events and to rename.
func (c *Chat) DeviceSeat() *Seat { return &Seat{chat: c, isDevice: true} }

// noticeWithheld tells the host, once per room, that programs have missed a message.
func (c *Chat) noticeWithheld(room string) {
	isProgram := func(p zyre.Peer) bool { return !c.isChat(p.Headers) }
	if !slices.ContainsFunc(c.node.PeersByGroup(room), isProgram) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.noticeOnce("withheld "+room, "A message from a browser was sent only to the chats in %s. Other programs would treat it as yours.", room)
}
