package talk

import (
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestMarkReadUpToMarksOneConversationAndIsStored(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c, stop := startIn(t, Options{Dir: dir})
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
	c.MarkReadUpTo(FirstRoom, Who{}, room[0].Order-1)
	c.MarkReadUpTo("elsewhere", Who{}, model.MaxOrder)
	hasRead := func() (found bool) {
		for _, ev := range page.Take() {
			found = found || ev.Kind == Read
		}
		return found
	}
	check.Equal(t, "event without a change", hasRead(), false)
	c.MarkReadUpTo(FirstRoom, Who{}, room[1].Order)
	check.Equal(t, "event", hasRead(), true)
	c.MarkReadUpTo(Whispers, Who{Address: tom.address(), Member: "another key"}, model.MaxOrder)
	c.MarkReadUpTo(Whispers, mia.Self(), model.MaxOrder)
	stop()

	c, stop = startIn(t, Options{Dir: dir})
	check.Equal(t, "unread in the room", c.Unread(FirstRoom), 1)
	check.Equal(t, "unread whispers", c.Unread(Whispers), 1)
	c.MarkReadUpTo(FirstRoom, Who{}, room[2].Order)
	stop()

	c, _ = startIn(t, Options{Dir: dir})
	check.Equal(t, "unread in the room at last", c.Unread(FirstRoom), 0)
	page, unwatch = c.host.Watch()
	defer unwatch()
	c.MarkRead(Whispers)
	check.Equal(t, "event from the terminal", hasRead(), true)
}
