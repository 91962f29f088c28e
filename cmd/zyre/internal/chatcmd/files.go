package chatcmd

import (
	"context"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/publishcmd"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

// chatFiles are the files that travel by package content: to and from an --inbox, and released chats.
type chatFiles struct {
	talk    *talk.Chat
	options content.Options
	events  *publishcmd.TransferEvents
	content *content.Content // nil until it is needed
	end     func()           // ends what peers send to this node alone

	// The files that the user has offered in this run.
	arrived   map[string]bool         // by name: the last transfer to an inbox has succeeded
	inboxName map[string]string       // by the name of an attachment: the last one that inboxes were given
	untaken   map[string]talk.Message // by ID: nobody has taken the attachment with /get
	inboxOnly map[string]bool         // by name: the file is no attachment
}

func newChatFiles(core *talk.Chat, opt content.Options) *chatFiles {
	f := &chatFiles{
		talk: core, options: opt, events: publishcmd.NewTransferEvents(),
		arrived: map[string]bool{}, untaken: map[string]talk.Message{}, inboxOnly: map[string]bool{},
		inboxName: map[string]string{},
	}
	f.options.Notify = f.events.Notify
	return f
}

// attach begins to publish and to receive, unless that has begun.
func (f *chatFiles) attach() error {
	if f.content != nil {
		return nil
	}
	hasInbox := f.options.Inbox != ""
	if hasInbox {
		if err := publishcmd.MakeInbox(f.options.Inbox); err != nil {
			return err
		}
	}
	var err error
	if f.content, err = content.Attach(f.talk.Node(), f.options); err != nil || !hasInbox {
		return err
	}
	f.end, err = publishcmd.TakeOffers(f.talk.Mesh(), f.content)
	return err
}

// close ends publishing and receiving. The user gets no more notices about files.
func (f *chatFiles) close(ctx context.Context) error {
	close(f.events.Ended)
	if f.content == nil {
		return nil
	}
	if f.end != nil {
		f.end()
	}
	return f.content.Close(ctx)
}

func (f *chatFiles) stats() content.Stats {
	if f.content == nil {
		return content.Stats{}
	}
	return f.content.Stats()
}

// offered notes that inboxes are about to get a file.
func (f *chatFiles) offered(name, inboxName string) {
	f.inboxName[name] = inboxName
	f.arrived[inboxName] = false
}

// missing returns the number of offered files that no receiver is known to have.
func (f *chatFiles) missing() (count int) {
	for _, m := range f.untaken {
		if m.Room == whispers || !f.arrived[f.inboxName[m.File.Name]] {
			count++
		}
	}
	for name := range f.inboxOnly {
		if !f.arrived[name] {
			count++
		}
	}
	return count
}

// seeFile tells the user what has happened to a file.
func (c *chat) seeFile(ev *content.Event) {
	if c.out.JSON {
		c.out.Object(publishcmd.JSONTransferOf(ev))
		_ = c.out.Flush() // a closed pipe ends the process by signal
	}
	name := console.Escape(ev.File.Path)
	switch ev.Kind {
	case content.Delivered:
		c.note("%s sends %s (%s): it is in %s", c.style.who(c.hostOf(ev.Peer, ev.Name)), name, console.SizeText(ev.File.Size), console.Escape(ev.Path))
	case content.Retracted:
		c.note("%s has taken back %s", c.style.who(c.hostOf(ev.Peer, ev.Name)), name)
	case content.Sent:
		c.files.arrived[ev.File.Path] = true
		c.note("sent %s", publishcmd.TransferLine(ev))
	case content.Failed:
		what := "received"
		if ev.Remote.IsValid() {
			what = "sent"
			c.files.arrived[ev.File.Path] = false
		} else if ev.File.Deleted {
			what = "removed"
		}
		c.note("not %s: %s", what, publishcmd.TransferLine(ev))
	}
}

// offered tells a user without an inbox, once, that a member of the same group sends
// files.
func (c *chat) offered(who string, v *chatPeer, groups []string) {
	if c.content.Inbox != "" || v.sends || len(v.groups) == 0 || !slices.ContainsFunc(groups, tellsOfFiles) {
		return
	}
	v.sends = true
	c.note("%s sends files. To get them, chat with --inbox FOLDER.", who)
}

// tellsOfFiles reports whether only package content uses a group, to announce files.
func tellsOfFiles(group string) bool {
	return strings.HasPrefix(group, content.Prefix) || strings.HasPrefix(group, content.GroupPrefix)
}
