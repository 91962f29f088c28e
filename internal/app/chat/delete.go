package chat

import (
	"cmp"
	"context"
	"strings"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

// deleteLatest deletes the latest message of the user or a guest that contains the words, or their latest
// message in the current room.
func (c *Session) deleteLatest(ctx context.Context, author talk.Who, words string) {
	found := c.seat.Latest(author.Address, c.room, cmp.Or(strings.TrimSpace(unquoted(words)), words))
	switch {
	case len(found) > 0:
	case words == "":
		c.notSent("Nothing was deleted: %s has no message in this room. Add words from a message to delete it elsewhere.", c.style.Who(author))
		return
	default:
		c.notSent("Nothing was deleted: no message of %s contains “%s”.", c.style.Who(author), console.Escape(words))
		return
	}
	var ids []string
	for _, m := range found {
		ids = append(ids, m.ID)
	}
	c.beforeNextLine(func() error { return c.seat.Delete(ctx, ids...) }, func(err error) {
		switch m := found[0]; {
		case err != nil:
			c.notSent("Cannot delete: %s", console.Escape(err.Error()))
		case m.IsNote():
			c.note("Deleted the note.")
		case m.State == talk.Waiting:
			c.note("Canceled the whisper. If it has already arrived, it will be deleted where possible. %s", talk.DeletionCaveat)
		default:
			c.note("Deleted %s. %s", console.Count(len(ids), "message"), talk.DeletionCaveat)
		}
	})
}

// deleteFrom is like /delete for the messages of one of the user's guests, who may have been removed already.
func (c *Session) deleteFrom(ctx context.Context, arguments string) {
	names, words, ok := cutNames(arguments)
	if !ok || len(names) != 1 {
		c.notSent("Which guest? /deletefrom GUEST [WORDS]")
		return
	}
	var latest talk.Message
	for _, m := range c.seat.Search(names[0]+" "+words, talk.PerPerson) {
		if m.From.Node == c.node.ID() && !m.Own && strings.EqualFold(m.From.Name, names[0]) {
			latest = m
		}
	}
	if latest.ID == "" {
		c.notSent("Nothing was deleted: no guest of yours named “%s” has such a message.", console.Escape(names[0]))
		return
	}
	c.deleteLatest(ctx, latest.From, words)
}
