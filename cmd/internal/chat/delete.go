package chat

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	// maxQuote limits the characters of a message that a notice quotes.
	maxQuote = 40
	// hintWords is how many of a message's words a suggested command repeats.
	hintWords = 3
)

// deleteLatest deletes the message of the user or a guest that talk.Seat.Latest selects.
func (c *Session) deleteLatest(ctx context.Context, author talk.Who, words string) {
	found := c.findOwn(author, words)
	switch {
	case len(found) > 0:
	case words == "":
		c.notSent("Nothing was deleted: %s has no message in this room. Add words from a message to delete it elsewhere.", c.style.Who(author))
		return
	default:
		c.notSent("Nothing was deleted: no message of %s contains “%s”.", c.style.Who(author), console.Escape(words))
		return
	}
	if words == "" && c.refuseAmbiguous(author, found[0]) {
		return
	}
	ids := idsOf(found)
	c.beforeNextLine(func() error { return c.seat.Delete(ctx, ids...) }, func(err error) {
		switch m := found[0]; {
		case errors.Is(err, talk.ErrNotErased):
			c.notSent("Not erased yet: %v.", err)
		case err != nil:
			c.notSent("Cannot delete: %s", console.Escape(err.Error()))
		case m.IsNote():
			c.note("Deleted the note %s.", c.describe(m))
		case m.State == talk.Waiting && m.Party == nil:
			c.note("Canceled the whisper %s. If it has already arrived, it will be deleted where possible. %s", c.describe(m), talk.DeletionCaveat)
		default:
			c.note("Deleted %s %s. %s", console.Count(len(ids), "message"), c.describe(m), talk.DeletionCaveat)
		}
	})
}

func (c *Session) findOwn(author talk.Who, words string) []talk.Message {
	return c.seat.Latest(author.Address, c.room, cmp.Or(strings.TrimSpace(unquoted(words)), words))
}

func idsOf(messages []talk.Message) (ids []string) {
	for _, m := range messages {
		ids = append(ids, m.ID)
	}
	return ids
}

// refuseAmbiguous reports whether the author has whispered since a room's message. A command without words could
// then mean either, so it shows a command for each.
func (c *Session) refuseAmbiguous(author talk.Who, m talk.Message) bool {
	whisper, ok := c.seat.WhisperAfter(author.Address, m)
	if !ok {
		return false
	}
	c.notSent("Nothing was deleted, because that could mean either of two messages.")
	for _, one := range []talk.Message{whisper, m} {
		c.note("For the one %s, enter: %s", c.describe(one), c.commandFor(author, one))
	}
	return true
}

// commandFor returns a command that deletes a message and its batch. It uses words if they select nothing else.
func (c *Session) commandFor(author talk.Who, m talk.Message) string {
	command := "/delete "
	if author.Guest != "" {
		command = `/deletefrom "` + console.Escape(author.Name) + `" `
	}
	all := strings.Fields(cmp.Or(m.File.Name, m.Text))
	words := strings.Join(all[:min(len(all), hintWords)], " ")
	isTypable := words != "" && len(words) <= maxQuote && console.Escape(words) == words
	if isTypable && slices.Equal(idsOf(c.findOwn(author, words)), idsOf(c.findOwn(author, m.Reference()))) {
		return command + words
	}
	return command + m.Reference()
}

// describe returns where and when a message was written, and how it begins.
func (c *Session) describe(m talk.Message) string {
	text := abbreviate(cmp.Or(m.File.Name, m.Text), maxQuote)
	return c.style.Origin(m) + ", “" + console.Escape(text) + "”"
}

// deleteFrom is like /delete for the messages of one of the user's guests, who may have been removed already.
func (c *Session) deleteFrom(ctx context.Context, arguments string) {
	names, words, ok := cutNames(arguments)
	if !ok || len(names) != 1 {
		c.notSent("Which guest? /deletefrom GUEST [WORDS]")
		return
	}
	var latest talk.Message
	query := names[0]
	if !strings.HasPrefix(words, "#") { // a reference is not part of the text
		query += " " + words
	}
	matches, _ := c.seat.Search(query, talk.Message{}, talk.PerPerson)
	for _, m := range matches {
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
