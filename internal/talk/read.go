package talk

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/talk/model"
)

// MarkReadUpTo records that the host has read the messages of a room whose Order is at most order. In
// Whispers, it marks only those from the person with from's Address and Member.
func (c *Chat) MarkReadUpTo(room string, from Who, order int64) {
	c.markReadWhere(room, order, func(e *entry) bool {
		isFromPartner := e.With == nil && e.From == from.Address && e.Member == from.Member
		return room != Whispers || isFromPartner
	})
}

// MarkPartyRead is like MarkReadUpTo for the private conversation with the given ID.
func (c *Chat) MarkPartyRead(id string, order int64) {
	c.markReadWhere(Whispers, order, func(e *entry) bool { return c.isUnread(e) && model.PartyID(e.With) == id })
}

// UnreadMessages returns all messages in a room or in Whispers that the host has not read, oldest first.
func (c *Chat) UnreadMessages(room string) []Message {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.host.newest(c.room(room).Entries(), -1, c.isUnread)
}

func (c *Chat) markReadWhere(room string, order int64, isInConversation func(*entry) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.history.HasRoom(room) {
		return
	}
	r := c.room(room)
	var read []*entry
	for _, e := range r.Entries() {
		if e.Unread && e.SortKey <= order && isInConversation(e) {
			e.Unread = false
			read = append(read, e)
		}
	}
	if len(read) == 0 {
		return
	}
	// One line of the history file marks a whole room. Anything less needs a line per entry.
	if slices.ContainsFunc(r.Entries(), c.isUnread) {
		for _, e := range read {
			c.history.Update(e)
		}
	} else {
		c.history.UpdateRead(room)
	}
	c.host.emit(Event{Kind: Read, Room: room})
}
