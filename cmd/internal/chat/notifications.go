package chat

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/talk"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// maxExcerpt limits the text of a notification, in characters.
const maxExcerpt = 200

// A notifyingDisplay also shows messages as desktop notifications unless a window announces them.
type notifyingDisplay struct {
	ui.Display
	session *Session
}

func (d notifyingDisplay) Said(m talk.Message) {
	d.Display.Said(m)
	if d.session.shouldNotify(m) {
		d.session.showOnDesktop(m)
	}
}

// Recalled notifies the user of the latest message that they have missed in a room, or from each chat that whispered.
func (d notifyingDisplay) Recalled(room string, messages []talk.Message) {
	d.Display.Recalled(room, messages)
	isNotified := map[string]bool{}
	for _, m := range slices.Backward(messages) {
		if m.Unread && !isNotified[topicOf(m)] && d.session.shouldNotify(m) {
			d.session.showOnDesktop(m)
			isNotified[topicOf(m)] = true
		}
	}
}

func (d notifyingDisplay) Deleted(m talk.Message) {
	d.Display.Deleted(m)
	d.session.notifier.Withdraw(m.ID)
}

// runNotifier shows desktop notifications until ctx ends.
func (c *Session) runNotifier(ctx context.Context) {
	c.notifier.Run(ctx, func(err error) {
		if !errors.Is(err, ErrNoDesktop) {
			c.note("Cannot show desktop notifications: %s", console.Escape(err.Error()))
		}
	})
}

func (c *Session) showOnDesktop(m talk.Message) {
	isAnnounced := c.window != nil && c.window.Announces()
	if isAnnounced || !c.usesDesktop {
		return
	}
	note := Notification{Topic: topicOf(m), Subject: m.ID, Body: excerpt(m)}
	place := " in " + m.Room
	if m.Room == talk.Whispers {
		place = " (private)"
	}
	note.Title = usertext.Line(m.From.String() + place)
	if c.window != nil {
		note.OnClick = func() { go c.post(func() { c.browse(c.window.LinksTo(m)) }) }
	}
	c.notifier.Show(note)
}

func topicOf(m talk.Message) string {
	if m.Room == talk.Whispers {
		return "chat " + m.From.Node.String() // a peer can invent any number of guests and conversations
	}
	return "room " + m.Room
}

// excerpt returns the start of a message as one line.
func excerpt(m talk.Message) string {
	text := []rune(strings.Join(strings.Fields(m.Text+" "+m.File.Name), " "))
	if len(text) > maxExcerpt {
		text = append(text[:maxExcerpt], '…')
	}
	return usertext.Line(string(text))
}
