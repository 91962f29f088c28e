package chat

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/fanout"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// sendTimeout limits how long a typed line waits for space in a slow peer's queue.
const sendTimeout = 3 * time.Second

// say sends text to the current room. Piped lines have no timeout, because a script can easily outpace a
// link and needs backpressure.
func (c *Session) say(ctx context.Context, text string) {
	room := c.room
	if room == "" {
		c.notSent("You are not in any room. Use /join to enter one, or /w to whisper.")
		return
	}
	if !c.isPiped { // skipped for scripts, where it would cost more than sending
		c.markRead()
	}
	isRaw := false
	c.beforeNextLine(func() (err error) {
		if c.isPiped {
			isRaw, err = c.talk.SayRaw(ctx, room, text)
			if errors.Is(err, talk.ErrAlone) && c.fanout.AwaitFirst(ctx, fanout.Group(c.node, room)) > 0 {
				isRaw, err = c.talk.SayRaw(ctx, room, text)
			}
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, sendTimeout)
		defer cancel()
		return c.seat.Say(ctx, room, text)
	}, func(err error) {
		switch {
		case errors.Is(err, talk.ErrAlone):
			c.notSent("Nobody else is in %s, so the message was not sent.", console.Escape(room))
		case err != nil:
			c.refuse(err)
		case isRaw:
			c.note("A line is not UTF-8 or exceeds %d bytes. It was sent to those who are online, but is not stored in the history.", talk.MaxText)
		default:
			c.warnIfAlone()
		}
	})
}

// warnIfAlone explains, once, what happens to a message in an empty room.
func (c *Session) warnIfAlone() {
	isAlone := len(c.node.PeersByGroup(c.room)) == 0 && len(c.peopleIn(c.room)) == 0
	switch {
	case !isAlone || c.warnedAlone || c.talk.History() != talk.Shared:
	case c.talk.Dir() == "":
		c.note("Nobody else is in %s now. Others will get this message only if they connect before this chat ends.", console.Escape(c.room))
	default:
		c.note("Nobody else is in %s now. Others will get this message from the history when they connect.", console.Escape(c.room))
	}
	c.warnedAlone = isAlone
}

func (c *Session) whisper(ctx context.Context, rest string) {
	to, text, ok := c.receivers("/w", "TEXT", rest)
	if !ok {
		return
	}
	whisperTo := func(p talk.Person) error {
		if c.isPiped {
			if err := c.fanout.CatchUp(ctx, p.Node); err != nil {
				return err
			}
			_, err := c.talk.WhisperRaw(ctx, p.Who, text)
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, sendTimeout)
		defer cancel()
		return c.seat.Whisper(ctx, p.Who, text)
	}
	c.sendPrivately(ctx, func() (err error) {
		for _, p := range to {
			err = errors.Join(err, whisperTo(p))
		}
		return err
	})
}

// receivers resolves the first argument of a command to people, and returns the rest. On failure, it tells
// the user why. what names the second argument in the usage message.
func (c *Session) receivers(command, what, arguments string) (to []talk.Person, rest string, ok bool) {
	name, rest, err := nameAndRest(command, what, arguments)
	if err != nil {
		c.notSent("%v", err)
		return nil, "", false
	}
	if to, err = c.seat.Find(name); err != nil {
		c.refuse(err)
		return nil, "", false
	}
	return to, rest, true
}

// nameAndRest splits a command's arguments into a name, which is quoted or has no spaces, and the rest.
func nameAndRest(command, what, arguments string) (name, rest string, err error) {
	form := fmt.Errorf(`use %[1]s NAME %[2]s, or %[1]s "ANN LEE" %[2]s for a name with spaces`, command, what)
	if quoted, ok := strings.CutPrefix(arguments, `"`); ok {
		name, rest, ok = strings.Cut(quoted, `"`)
		if !ok {
			return "", "", fmt.Errorf("the quote after %s is not closed; %w", command, form)
		}
	} else {
		name, rest = cutWord(arguments)
	}
	rest = strings.TrimSpace(rest)
	if name == "" || rest == "" {
		return "", "", form
	}
	return name, rest, nil
}
