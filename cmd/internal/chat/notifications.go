package chat

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// maxExcerpt limits the text of a notification, in characters.
const maxExcerpt = 200

// notifyOfMissed shows on the desktop the latest message that the user has missed from each sender in each conversation.
func (c *Session) notifyOfMissed(messages []talk.Message) {
	isNotified := map[string]bool{}
	for _, m := range slices.Backward(messages) {
		if m.Unread && !isNotified[topicOf(m)] && c.shouldNotify(m) {
			c.showOnDesktop(m)
			isNotified[topicOf(m)] = true
		}
	}
}

// withdrawRead removes the notifications of messages that the user has read, wherever that was.
func (c *Session) withdrawRead() {
	for _, id := range c.notifier.Subjects() {
		if m, _ := c.seat.Message(id); !m.Unread {
			c.notifier.Withdraw(id)
		}
	}
}

// runNotifier shows desktop notifications until ctx ends.
func (c *Session) runNotifier(ctx context.Context) {
	c.notifier.Run(ctx, func(err error) {
		if !errors.Is(err, ErrNoDesktop) {
			c.note("Cannot show desktop notifications: %s", console.Escape(err.Error()))
		}
	})
}

// hintAtMove tells the user that their colleagues may have a new passphrase. The window has its own hint.
func (c *Session) hintAtMove() {
	if c.isPiped { // anybody on the network can cause the hint, so it stays out of a script's results
		fmt.Fprintln(c.opt.Stderr, web.MoveHint)
	} else {
		c.display.Note(web.MoveHint)
	}
	c.announce(Notification{Topic: "move", Title: "Zyre Chat", Body: web.MoveHint}, (*web.Window).Links)
}

// warnOfOtherPassphrase shows Options.OtherPassphrase where the user will see it.
func (c *Session) warnOfOtherPassphrase() {
	text := c.opt.OtherPassphrase
	switch {
	case text == "":
	case c.isPiped && !c.opt.Open:
		lookup.Warn(c.opt.Stderr, console.Escape(text))
	case c.opt.Background:
		c.announce(Notification{Topic: "passphrase", Title: appName, Body: usertext.Line(text)}, (*web.Window).Links)
		c.notify(text)
	default:
		c.notify(text)
	}
}

func (c *Session) showOnDesktop(m talk.Message) {
	note := Notification{Topic: topicOf(m), Origin: m.From.Node.String(), Subject: m.ID, Body: excerpt(m)}
	place := " in " + m.Room
	if m.Room == talk.Whispers {
		place = " (private)"
	}
	note.Title = usertext.Line(m.From.String() + place)
	if c.window == nil || !c.window.Announces() {
		c.announce(note, func(w *web.Window) web.Links { return w.LinksTo(m) })
	}
}

// announce shows a desktop notification that opens the window when it is clicked.
func (c *Session) announce(note Notification, links func(*web.Window) web.Links) {
	if c.window != nil {
		note.OnClick = func() { go c.post(func() { c.browse(links(c.window)) }) }
	}
	if c.usesDesktop {
		c.notifier.Show(note)
	}
}

// topicOf lets a notification replace only one of the same sender in the same conversation.
func topicOf(m talk.Message) string {
	return talk.Conversation{With: m.From}.ID() + " " + m.Conversation().ID()
}

// excerpt returns the start of a message as one line.
func excerpt(m talk.Message) string {
	return usertext.Line(abbreviate(m.Text+" "+m.File.Name, maxExcerpt))
}

// abbreviate collapses white space, and replaces the characters beyond limit with an ellipsis.
func abbreviate(text string, limit int) string {
	runes := []rune(strings.Join(strings.Fields(text), " "))
	if len(runes) > limit {
		runes = append(runes[:limit], '…')
	}
	return string(runes)
}
