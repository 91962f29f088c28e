package talk

import (
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestMarkReadMarksOneConversationAndIsStored(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c, stop := startChat(t, "ann", Options{Dir: dir})
	mia, _ := c.Admit(miaID, "Mia")
	tom, _ := c.Admit(tomID, "Tom")
	ctx := t.Context()
	for _, s := range []*Seat{mia, tom, mia} {
		check.Equal(t, "sending", errors.Join(s.Say(ctx, FirstRoom, "hello"), s.Whisper(ctx, c.host.Self(), "psst")), nil)
	}
	page, unwatch := c.host.Watch()
	defer unwatch()
	page.Take()

	room := c.host.Messages(FirstRoom, -1)
	c.host.MarkRead(FirstRoom, func(m Message) bool { return m.Order <= room[0].Order-1 })
	c.host.MarkRead("elsewhere", nil)
	mia.MarkRead(FirstRoom, nil)
	check.Equal(t, "marks that a guest sees", mia.Unread(FirstRoom), 0)
	hasRead := func() (found bool) {
		for _, ev := range page.Take() {
			found = found || ev.Kind == Read
		}
		return found
	}
	check.Equal(t, "event without a change", hasRead(), false)
	c.host.MarkRead(FirstRoom, func(m Message) bool { return m.Order <= room[1].Order })
	check.Equal(t, "event", hasRead(), true)
	c.host.MarkRead(Whispers, isIn(Conversation{With: Who{Address: tom.address(), Member: "another key"}}))
	c.host.MarkRead(Whispers, isIn(Conversation{With: mia.Self()}))
	stop()

	c, stop = startChat(t, "ann", Options{Dir: dir})
	check.Equal(t, "unread in the room", c.Host().Unread(FirstRoom), 1)
	check.Equal(t, "unread whispers", c.Host().Unread(Whispers), 1)
	c.host.MarkRead(FirstRoom, func(m Message) bool { return m.Order <= room[2].Order })
	stop()

	c, _ = startChat(t, "ann", Options{Dir: dir})
	check.Equal(t, "unread in the room at last", c.Host().Unread(FirstRoom), 0)
	page, unwatch = c.host.Watch()
	defer unwatch()
	c.Host().MarkRead(Whispers, nil)
	check.Equal(t, "event from the terminal", hasRead(), true)
}

func isIn(v Conversation) func(Message) bool {
	return func(m Message) bool { return m.Conversation().ID() == v.ID() }
}
