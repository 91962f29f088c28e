package chat

import (
	"context"
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// with writes to the private conversation of the user and the people that the arguments start with.
func (c *Session) with(ctx context.Context, arguments string) {
	names, text, ok := cutNames(arguments)
	if !ok || text == "" {
		c.notSent(`use /with NAME,NAME TEXT, and put quotes around a name with spaces or commas: /with "Ann Lee",bob hello`)
		return
	}
	c.sendPrivately(ctx, func() error {
		to, party, err := c.seat.FindParty(names)
		switch {
		case err != nil:
			return err
		case party != nil:
			return c.seat.Write(ctx, talk.Conversation{Party: party}, text)
		}
		ctx, cancel := context.WithTimeout(ctx, sendTimeout)
		defer cancel()
		return c.seat.Whisper(ctx, to, text)
	})
}

// cutNames splits arguments into a comma-separated list of names, which may be quoted, and the rest.
func cutNames(arguments string) (names []string, rest string, ok bool) {
	rest = arguments
	for hasMore := true; hasMore; rest, hasMore = strings.CutPrefix(strings.TrimSpace(rest), ",") {
		rest = strings.TrimSpace(rest)
		var name string
		if quoted, isQuoted := strings.CutPrefix(rest, `"`); isQuoted {
			name, rest, ok = strings.Cut(quoted, `"`)
		} else {
			end := strings.IndexFunc(rest+",", func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
			name = rest[:end]
			rest = rest[end:]
			ok = true
		}
		if !ok || name == "" {
			return nil, "", false
		}
		names = append(names, name)
	}
	return names, rest, true
}

// noteToSelf writes text to the user's conversation with themselves.
func (c *Session) noteToSelf(ctx context.Context, text string) {
	if text == "" {
		c.notSent("Note what? /note TEXT")
		return
	}
	c.sendPrivately(ctx, func() error { return c.seat.Whisper(ctx, c.seat.Self(), text) })
}

// noteFile is like noteToSelf for files.
func (c *Session) noteFile(ctx context.Context, argument string) {
	if argument == "" {
		c.notSent("Which file? /notefile PATH")
		return
	}
	s, ok := c.selectFiles(argument)
	if !ok {
		return
	}
	c.copyFiles(s, func() error { return c.sendFiles(ctx, talk.Conversation{With: c.seat.Self()}, s.files) }, func() {
		c.note("Added %s to your notes, which only you and your linked devices see.", s.title())
	})
}

// sendPrivately runs a job that whispers, and reports its error. Slow receivers apply backpressure to a script.
func (c *Session) sendPrivately(ctx context.Context, job func() error) {
	c.markRead()
	c.beforeNextLine(func() error {
		if c.isPiped {
			c.talk.AwaitOutbox(ctx)
		}
		return job()
	}, func(err error) {
		if err != nil {
			c.refuse(err)
		}
	})
}
