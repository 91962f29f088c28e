package chat

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/transfer"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// longCopy is the file size, in bytes, from which an interactive user can keep typing during the copy.
const longCopy = 20_000_000

// file offers a copy of a file to the current room twice: as an attachment for /get, and through package
// content for inboxes.
func (c *Session) file(ctx context.Context, path string) {
	switch {
	case path == "":
		c.note("Which file? /file PATH")
		return
	case c.room == "":
		c.notSent("You are in no group. /join one.")
		return
	}
	path = typedPath(path)
	name := filepath.Base(path)
	room := c.room
	size, err := transfer.Publishable(path)
	if err == nil {
		err = c.files.attach()
	}
	if err != nil {
		c.refuse(err)
		return
	}
	var attachErr error
	inboxName := name
	c.copyFile(name, size, func() error {
		attachErr = withFile(path, func(f talk.SizedReader) error { return c.seat.Attach(ctx, room, name, f) })
		if attachErr == nil {
			inboxName = nameInInbox(c.seat.Messages(room, -1), name)
		}
		c.post(func() { c.files.offered(name, inboxName) })
		return hooks.Of(c.files.content).PublishCopy(ctx, room, path, inboxName)
	}, func(publishErr error) {
		if attachErr != nil && publishErr == nil {
			c.files.inboxOnly[name] = true
		}
		switch {
		case attachErr != nil && publishErr != nil:
			c.refuse(publishErr)
		case errors.Is(attachErr, talk.ErrAlone):
			c.note("%s goes to everybody in %s who has an --inbox, as long as you are here.", console.Escape(name), console.Escape(room))
		case attachErr != nil:
			c.note("%s goes only to those in %s who have an --inbox, as long as you are here: %s.",
				console.Escape(name), console.Escape(room), console.Escape(attachErr.Error()))
		case publishErr != nil:
			c.note("Everybody in %s can /get %s, but it goes to no --inbox: %s.", console.Escape(room), console.Escape(name), console.Escape(publishErr.Error()))
		case !c.isPiped:
			c.note("People in %s can take %s while you are here, or somebody who has taken it.", console.Escape(room), console.Escape(name))
		default:
			c.note("%s goes to everybody in %s who has an --inbox, as long as you are here. The others can /get it.", console.Escape(name), console.Escape(room))
		}
	})
}

// nameInInbox returns the name under which inboxes receive the user's latest attachment with a name. It is
// numbered if the room has other files with that name, so that none is overwritten.
func nameInInbox(room []talk.Message, name string) string {
	var sums []string
	n := 1
	for _, m := range room {
		if m.File.Name != name {
			continue
		}
		if !slices.Contains(sums, m.File.SHA256) {
			sums = append(sums, m.File.SHA256)
		}
		if m.Own {
			n = slices.Index(sums, m.File.SHA256) + 1
		}
	}
	return numbered(name, n)
}

// send offers a copy of a file to one person.
func (c *Session) send(ctx context.Context, rest string) {
	to, path, ok := c.receivers("/send", "PATH", rest)
	if !ok {
		return
	}
	path = typedPath(path)
	name := filepath.Base(path)
	size, err := transfer.Publishable(path)
	if err != nil {
		c.refuse(err)
		return
	}
	c.copyFile(name, size, func() (err error) {
		for _, p := range to {
			err = errors.Join(err, withFile(path, func(f talk.SizedReader) error { return c.seat.AttachFor(ctx, p.Who, name, f) }))
		}
		return err
	}, func(err error) {
		if err != nil {
			c.refuse(err)
			return
		}
		c.note("%s can take %s while this chat runs.", c.style.Who(to[0].Who), console.Escape(name))
	})
}

// copyFile runs a job that offers a file.
func (c *Session) copyFile(name string, size int64, job func() error, done func(error)) {
	c.markRead()
	if size >= longCopy {
		c.note("Copying %s, to send %s as it is now.", console.SizeText(size), console.Escape(name))
	}
	if size >= longCopy && !c.isPiped {
		c.inBackground(job, done)
	} else {
		c.beforeNextLine(job, done)
	}
}

func withFile(path string, use func(talk.SizedReader) error) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close() // it is only read
	info, err := f.Stat()
	if err != nil {
		return err
	}
	return use(io.NewSectionReader(f, 0, info.Size()))
}

// onTaken tells the user that somebody has fetched a file of theirs.
func (c *Session) onTaken(m talk.Message, by talk.Who) {
	delete(c.files.untaken, m.ID)
	c.note("%s has taken %s.", c.style.Who(by), console.Escape(m.File.Name))
}

// typedPath interprets a path as users enter it: with ~ for the home directory, or with the quotes or
// backslashes that terminals add to a dropped file.
func typedPath(path string) string {
	if _, err := os.Lstat(path); err == nil {
		return path
	}
	if n := len(path); n > 1 && path[0] == path[n-1] && strings.IndexByte(`'"`, path[0]) >= 0 {
		return console.ExpandHome(path[1 : n-1])
	}
	if filepath.Separator == '/' {
		path = escaped.ReplaceAllString(path, "$1")
	}
	return console.ExpandHome(path)
}

var escaped = regexp.MustCompile(`\\(.)`)
