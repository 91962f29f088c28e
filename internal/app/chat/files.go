package chat

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/transfer"
	"github.com/zyremesh/go-zyre/internal/disk/durable"
)

// transfers are the files that are sent with package content instead of as attachments: those to and from
// an --inbox, and those of older chats.
type transfers struct {
	talk       *talk.Chat
	options    content.Options
	events     chan content.Event
	closed     chan struct{}    // closed when nobody reads events any more
	content    *content.Content // nil until it is needed
	stopOffers func()           // nil without an inbox

	// The files that the user has offered in this run.
	arrived   map[string]bool         // by name: the last transfer to an inbox has succeeded
	inboxName map[string]string       // by attachment name: the name under which it was last published
	untaken   map[string]talk.Message // by message ID: attachments that nobody has fetched
	inboxOnly map[string]bool         // by name: files that were published but not attached
}

func newTransfers(core *talk.Chat, opt Options) *transfers {
	f := &transfers{
		talk:      core,
		options:   opt.Content,
		events:    make(chan content.Event, maxTransferEvents),
		closed:    make(chan struct{}),
		arrived:   map[string]bool{},
		inboxName: map[string]string{},
		untaken:   map[string]talk.Message{},
		inboxOnly: map[string]bool{},
	}
	f.options.Notify = f.notify
	return f
}

// maxTransferEvents is how many events may wait for the event loop before transfers are held up.
const maxTransferEvents = 64

func (f *transfers) notify(ev content.Event) {
	select {
	case f.events <- ev:
	case <-f.closed:
	}
}

// attach starts publishing and receiving, unless they are already running.
func (f *transfers) attach() error {
	if f.content != nil {
		return nil
	}
	hasInbox := f.options.Inbox != ""
	if hasInbox {
		if err := durable.MkdirAll(f.options.Inbox, 0o777); err != nil {
			return fmt.Errorf("inbox: %w", err)
		}
	}
	var err error
	if f.content, err = content.Attach(f.talk.Node(), f.options); err != nil || !hasInbox {
		return err
	}
	f.stopOffers, err = transfer.TakeOffers(f.talk.Mesh(), f.content)
	return err
}

// close ends publishing and receiving. The user gets no more notices about files.
func (f *transfers) close(ctx context.Context) error {
	close(f.closed)
	if f.content == nil {
		return nil
	}
	if f.stopOffers != nil {
		f.stopOffers()
	}
	return f.content.Close(ctx)
}

func (f *transfers) stats() content.Stats {
	if f.content == nil {
		return content.Stats{}
	}
	return f.content.Stats()
}

// offered records that a file is about to be published to inboxes.
func (f *transfers) offered(name, inboxName string) {
	f.inboxName[name] = inboxName
	f.arrived[inboxName] = false
}

// missing returns the number of offered files that no receiver is known to have.
func (f *transfers) missing() (count int) {
	for _, m := range f.untaken {
		if m.Room == talk.Whispers || !f.arrived[f.inboxName[m.File.Name]] {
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

// onTransfer tells the user what has happened to a file.
func (c *Session) onTransfer(ev *content.Event) {
	if c.out.JSON {
		c.out.Object(transfer.JSONOf(ev))
		_ = c.out.Flush() // a closed pipe ends the process by signal
	}
	name := console.Escape(ev.File.Path)
	switch ev.Kind {
	case content.Delivered:
		c.note("%s sends %s (%s): it is in %s", c.style.Who(c.hostOf(ev.Peer, ev.Name)), name, console.SizeText(ev.File.Size), console.Escape(ev.Path))
	case content.Retracted:
		c.note("%s has taken back %s", c.style.Who(c.hostOf(ev.Peer, ev.Name)), name)
	case content.Sent:
		c.files.arrived[ev.File.Path] = true
		c.note("sent %s", transfer.Describe(ev))
	case content.Failed:
		what := "received"
		if ev.Remote.IsValid() {
			what = "sent"
			c.files.arrived[ev.File.Path] = false
		} else if ev.File.Deleted {
			what = "removed"
		}
		c.note("not %s: %s", what, transfer.Describe(ev))
	}
}

// suggestInbox tells a user without an inbox, once per peer, that a peer in a shared room publishes files.
func (c *Session) suggestInbox(who string, v *announcedPeer, groups []string) {
	if c.opt.Content.Inbox != "" || v.inboxSuggested || len(v.groups) == 0 || !slices.ContainsFunc(groups, isFileGroup) {
		return
	}
	v.inboxSuggested = true
	c.note("%s sends files. To get them, chat with --inbox DIR.", who)
}

// isFileGroup reports whether a group is one that package content uses to announce files.
func isFileGroup(group string) bool {
	return strings.HasPrefix(group, content.Prefix) || strings.HasPrefix(group, content.GroupPrefix)
}
