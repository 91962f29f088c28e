package chat

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

// sendTimeout bounds how long a typed line may wait for room in the queue of a slow peer.
const sendTimeout = 3 * time.Second

// say says text in the current room. Piped lines wait as long as a slow peer stays, because a script is
// easily faster than a link.
func (c *Session) say(ctx context.Context, text string) {
	room := c.room
	if room == "" {
		c.notSent("You are in no group. /join one, or whisper with /w.")
		return
	}
	if !c.isPiped { // that would cost a script more than sending does
		c.markRead()
	}
	isRaw := false
	c.inTurn(func() (err error) {
		if c.isPiped {
			isRaw, err = c.talk.SayRaw(ctx, room, text)
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, sendTimeout)
		defer cancel()
		return c.seat.Say(ctx, room, text)
	}, func(err error) {
		switch {
		case errors.Is(err, talk.ErrAlone):
			c.notSent("Nobody else is in %s, so it was not sent.", console.Escape(room))
		case err != nil:
			c.refuse(err)
		case isRaw:
			c.note("A line is not UTF-8, or has over %d bytes. It went to those who are here, and into no history.", talk.MaxText)
		default:
			c.tellIfAlone()
		}
	})
}

// tellIfAlone says once what becomes of a message that nobody reads now.
func (c *Session) tellIfAlone() {
	isAlone := len(c.node.PeersByGroup(c.room)) == 0 && len(c.company(c.room)) == 0
	if isAlone && !c.toldAlone && c.talk.History() == talk.Shared {
		c.note("Nobody else is in %s now. Others get this from the history when they meet your chat.", console.Escape(c.room))
	}
	c.toldAlone = isAlone
}

func (c *Session) whisper(ctx context.Context, rest string) {
	to, text, ok := c.receivers("/w", "TEXT", rest)
	if !ok {
		return
	}
	c.markRead()
	whisperTo := func(p talk.Person) error {
		if c.isPiped {
			_, err := c.talk.WhisperRaw(ctx, p.Who, text)
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, sendTimeout)
		defer cancel()
		return c.seat.Whisper(ctx, p.Who, text)
	}
	c.inTurn(func() (err error) {
		for _, p := range to {
			err = errors.Join(err, whisperTo(p))
		}
		return err
	}, func(err error) {
		if err != nil {
			c.refuse(err)
		}
	})
}

// receivers returns the people whom the first argument of a command names, and the second argument.
// Otherwise, it tells the user what is wrong. what is the name of the second argument.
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

// nameAndRest takes a name, in quotes or without blanks, off the arguments of a command.
func nameAndRest(command, what, arguments string) (name, rest string, err error) {
	form := fmt.Errorf(`write %[1]s NAME %[2]s, or %[1]s "ANN LEE" %[2]s for a name with blanks`, command, what)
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
