package talk

import "slices"

// MarkReadUpTo records that the host has read the messages of a room whose Order is at most order. In
// Whispers, it marks only those from the person with from's Address and Member.
func (c *Chat) MarkReadUpTo(room string, from Who, order int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.rooms[room]
	if r == nil {
		return
	}
	var read []*entry
	for _, e := range r.entries {
		isFromPartner := e.From == from.Address && e.Member == from.Member
		isInConversation := room != Whispers || isFromPartner
		if e.Unread && e.SortKey <= order && isInConversation {
			e.Unread = false
			read = append(read, e)
		}
	}
	if len(read) == 0 {
		return
	}
	// One line of the history file marks a whole room. Anything less needs a line per entry.
	if slices.ContainsFunc(r.entries, c.isUnread) {
		for _, e := range read {
			c.store(e)
		}
	} else {
		c.appendJournal(journalRecord{Room: room, Read: true})
	}
	c.host.emit(Event{Kind: Read, Room: room})
}
