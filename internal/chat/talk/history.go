package talk

import (
	"fmt"
	"maps"
	"slices"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/outbox"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// These methods connect the history to the rest of the chat. They must be called with mu held.

func (c *Chat) room(name string) *history.Room { return c.history.Room(name) }

// readers returns who can read the history now.
func (c *Chat) readers() history.Readers {
	return history.Readers{Rooms: c.joined, Guests: slices.Collect(maps.Keys(c.guests))}
}

// addEntry adds a new entry to the history, and reports whether it was kept.
func (c *Chat) addEntry(e *entry) bool {
	isKept, effects := c.history.Add(e)
	c.apply(effects)
	return isKept
}

// apply passes the effects of a change in the history on to the seats, the attachments and the outbox.
func (c *Chat) apply(effects history.Effects) {
	for _, n := range effects.Notices {
		if n.IsOnce {
			c.noticeOnce(n.Topic, n.Format, n.Args...)
		} else {
			c.notice(n.Format, n.Args...)
		}
	}
	for _, e := range effects.Dropped {
		c.dropCopies(e)
	}
	for _, e := range effects.Overdue {
		e.State = Waiting // the state of a delivered offer would be final
		c.settle(e, Failed, fmt.Sprintf("not confirmed within %d days", retention.Days))
	}
	for _, name := range effects.Changed {
		c.emit(Event{Kind: Merged, Room: name})
	}
}

// dropCopies schedules the attachment and the letter of an expired or evicted entry to be erased.
func (c *Chat) dropCopies(e *entry) {
	c.dropAttachment(e)
	c.outbox.Cancel(e, outbox.ErrDeleted) // only a deletion is evicted while it waits
	if e.Letter != "" && c.outbox.HasBox() {
		c.outbox.EraseLater(e.Letter)
	}
}
