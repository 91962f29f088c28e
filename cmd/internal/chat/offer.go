package chat

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// longCopy is the size, in bytes, from which an interactive user can keep typing during the copy.
const longCopy = 20_000_000

// file offers copies of files to the current room.
func (c *Session) file(ctx context.Context, argument string) {
	switch {
	case argument == "":
		c.note("Which file? /file PATH")
		return
	case c.room == "":
		c.notSent("You are not in any room. Use /join to enter one.")
		return
	}
	room := c.room
	s, ok := c.selectFiles(argument)
	if !ok {
		return
	}
	if len(s.files) == 1 && s.size() > talk.MaxFile {
		c.publishOversized(ctx, room, s)
		return
	}
	c.copyFiles(s, func() error { return c.sendFiles(ctx, talk.Conversation{Room: room}, s.files) }, func() {
		switch {
		case !c.isPiped:
			c.note("People in %s can download %s while you or someone with a copy is online.", console.Escape(room), s.title())
		case len(s.files) == 1:
			c.note("While you are online, %s will be sent to everybody in %s who uses --inbox. The others can /get it.", s.title(), console.Escape(room))
		default:
			c.note("While you are online, %s will be sent to everybody in %s who uses --inbox. The others can /get them.", s.title(), console.Escape(room))
		}
	})
}

// publishOversized sends a file that is too large for an attachment to inboxes only.
func (c *Session) publishOversized(ctx context.Context, room string, s selection) {
	if err := c.files.attach(); err != nil {
		c.refuse(err)
		return
	}
	f := s.files[0]
	c.files.arrived[f.name] = false
	c.copyFiles(s, func() error { return hooks.Of(c.files.content).PublishCopy(ctx, room, f.path, f.name) }, func() {
		c.files.inboxOnly[f.name] = true
		c.note("While you are online, %s will be sent to everybody in %s who uses --inbox. The others cannot /get it, because attachments are limited to %d GiB.",
			s.title(), console.Escape(room), talk.MaxFile>>30)
	})
}

// send offers copies of files to one person.
func (c *Session) send(ctx context.Context, rest string) {
	to, argument, ok := c.receivers("/send", "PATH", rest)
	if !ok {
		return
	}
	s, ok := c.selectFiles(argument)
	if !ok {
		return
	}
	c.copyFiles(s, func() (err error) {
		for _, p := range to {
			err = errors.Join(err, c.sendFiles(ctx, talk.Conversation{With: p.Who}, s.files))
		}
		return err
	}, func() {
		c.note("%s can download %s while this chat is running.", c.style.Who(to[0].Who), s.title())
	})
}

// selectFiles resolves the paths of a command, and tells the user what cannot be sent.
func (c *Session) selectFiles(argument string) (s selection, ok bool) {
	s, err := selectFiles(argument, c.opt.currentSecrets())
	if err != nil {
		c.refuse(err)
		return s, false
	}
	if len(s.withheld) > 0 {
		c.note("Left out, because %s are not sent: %s", secrets.Kinds, console.Escape(strings.Join(s.withheld, ", ")))
	}
	if s.skipped > 0 {
		c.note("Hidden files, links and special files that were skipped: %d.", s.skipped)
	}
	return s, true
}

// copyFiles runs send, which offers files, and calls sent if it succeeds.
func (c *Session) copyFiles(s selection, send func() error, sent func()) {
	c.markRead()
	isLong := s.size() >= longCopy
	if isLong {
		c.note("Copying %s before sending %s.", usertext.Size(s.size()), s.title())
	}
	var located []string
	job := func() error {
		if err := send(); err != nil {
			return err
		}
		located = locatedFiles(s.files)
		return nil
	}
	done := func(err error) {
		if err != nil {
			c.refuse(err)
			return
		}
		sent()
		c.warnOfLocations(located)
	}
	if isLong && !c.isPiped {
		c.inBackground(job, done)
	} else {
		c.beforeNextLine(job, done)
	}
}

// sendFiles copies files into the store, and offers them. It reserves the space for all of them
// before it copies any.
func (c *Session) sendFiles(ctx context.Context, to talk.Conversation, files []localFile) error {
	var uploads []*talk.Upload
	defer func() {
		for _, u := range uploads {
			u.Discard()
		}
	}()
	for _, f := range files {
		u, err := c.talk.StageLocal(f.name, f.size)
		if err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		uploads = append(uploads, u)
	}
	for i, u := range uploads {
		if err := u.CopyFile(ctx, files[i].path); err != nil {
			return err
		}
	}
	return c.seat.Send(ctx, to, uploads...)
}
