package chat

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/talk"
)

// deleteLatest deletes the message of the user or a guest that talk.Seat.Latest selects.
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
		case errors.Is(err, talk.ErrNotErased):
			c.notSent("Not erased yet: %v.", err)
		case err != nil:
			c.notSent("Cannot delete: %s", console.Escape(err.Error()))
		case m.IsNote():
			c.note("Deleted the note %s.", c.style.Origin(m))
		case m.State == talk.Waiting && m.Party == nil:
			c.note("Canceled the whisper %s. If it has already arrived, it will be deleted where possible. %s", c.style.Origin(m), talk.DeletionCaveat)
		default:
			c.note("Deleted %s %s. %s", console.Count(len(ids), "message"), c.style.Origin(m), talk.DeletionCaveat)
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
