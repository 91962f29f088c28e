package chat

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// transfers is the session's state for files. Chats exchange files as attachments, which /get and the inbox
// save. Package content is used only for peers that cannot do that, and for files above talk.MaxFile.
type transfers struct {
	talk     *talk.Chat
	saver    *saver
	inbox    *inbox // nil without --inbox
	arrivals chan arrival
	closed   chan struct{} // closed when nobody reads events any more

	options    content.Options
	events     chan content.Event
	content    *content.Content // nil until it is needed
	attached   chan struct{}    // closed once content is set
	stopOffers func()           // nil without an inbox

	// The files that the user has offered in this run.
	unfetched    map[string]talk.Message   // by message ID: attachments that nobody has fetched
	taken        int                       // number of times that any of them was fetched
	unpublished  map[string][]talk.Message // by room: attachments that are not published with content
	isPublishing bool
	publishedAs  map[string]string       // by message ID: the published name
	published    map[string]talk.Message // by published name
	arrived      map[string]bool         // by published name: whether the last transfer succeeded
	inboxOnly    map[string]bool         // by name: files that were published but not attached

	subscribers sync.Map // by zyre.ID: the peers that are connected to fetch the published files

	getting map[string]bool // by message ID: /get is fetching its file
	tallies map[tally]int

	directoriesMu sync.Mutex
	directories   map[string]string // by batch and name: the directories that /get has created
}

func newTransfers(core *talk.Chat, opt Options) *transfers {
	f := &transfers{
		talk:        core,
		saver:       newSaver(core, opt.Content.Inbox),
		arrivals:    make(chan arrival, maxTransferEvents),
		closed:      make(chan struct{}),
		options:     opt.Content,
		events:      make(chan content.Event, maxTransferEvents),
		attached:    make(chan struct{}),
		unfetched:   map[string]talk.Message{},
		unpublished: map[string][]talk.Message{},
		publishedAs: map[string]string{},
		published:   map[string]talk.Message{},
		arrived:     map[string]bool{},
		inboxOnly:   map[string]bool{},
		getting:     map[string]bool{},
		tallies:     map[tally]int{},
		directories: map[string]string{},
	}
	f.options.Notify = f.notify
	f.options.Ask = f.wantsPublished
	hooks.Of(&f.options).OnSubscription = f.noteSubscription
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
		if err := disk.MkdirAll(f.options.Inbox, 0o777); err != nil {
			return fmt.Errorf("inbox: %w", err)
		}
	}
	var err error
	f.content, err = content.Attach(f.talk.Node(), f.options)
	if err != nil {
		return err
	}
	close(f.attached)
	if !hasInbox {
		return nil
	}
	if err := f.openInbox(); err != nil {
		return fmt.Errorf("inbox: %w", err)
	}
	f.stopOffers, err = transfer.AcceptOffers(f.talk.Mesh(), f.content, nil)
	return err
}

// openInbox starts saving attachments. Package content has locked the directory.
func (f *transfers) openInbox() error {
	received, err := openReceipts(f.options.Inbox)
	if err := errors.Join(err, removeStaleParts(f.options.Inbox)); err != nil {
		return err
	}
	f.inbox = &inbox{
		talk:     f.talk,
		saver:    f.saver,
		rules:    hooks.Of(f.content).Inbox,
		hasFrom:  len(f.options.From) > 0,
		received: received,
		senders:  map[zyre.ID]*sender{},
		report: func(a arrival) {
			select {
			case f.arrivals <- a:
			case <-f.closed:
			}
		},
	}
	f.inbox.ctx, f.inbox.cancel = context.WithCancel(context.Background())
	f.talk.ServeInbox(f.inbox.received.find)
	return nil
}

// feedInbox passes an event of the chat to the transfers, and to the inbox if there is one.
func (c *Session) feedInbox(ev *talk.Event) {
	b := c.files.inbox
	switch {
	case ev.Kind == talk.Deleted:
		c.files.forget(ev.Message)
	case b == nil:
	case ev.Kind == talk.Said:
		if err := b.onMessage(ev.Message, true); err != nil {
			c.onArrival(arrival{Message: ev.Message, err: err})
		}
	case ev.Kind == talk.Recalled:
		for _, m := range ev.Messages {
			_ = b.onMessage(m, false) // fails only for live messages
		}
	case ev.Kind == talk.PeopleChanged:
		b.onPeopleChanged()
	case ev.Kind == talk.OfNode && ev.Node.Kind == zyre.Exit:
		b.onExit(ev.Node.Peer)
	}
}

// close ends publishing and receiving. The user gets no more notices about files.
func (f *transfers) close(ctx context.Context) error {
	close(f.closed)
	if f.inbox != nil {
		f.inbox.close()
	}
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

// missing returns the number of offered files that no receiver is known to have.
func (f *transfers) missing() (count int) {
	hasArrived := map[string]bool{} // by digest
	for name, m := range f.published {
		hasArrived[m.File.SHA256] = hasArrived[m.File.SHA256] || f.arrived[name]
	}
	for _, m := range f.unfetched {
		if m.Room == talk.Whispers || !hasArrived[m.File.SHA256] {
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

// suggestInbox tells a user without an inbox, once per peer, that a peer in a shared room publishes files.
func (c *Session) suggestInbox(who string, v *announcedPeer, groups []string) {
	if c.opt.Content.Inbox != "" || v.inboxSuggested || len(v.groups) == 0 || !slices.ContainsFunc(groups, isFileGroup) {
		return
	}
	v.inboxSuggested = true
	c.note("%s is sharing files. To receive them, restart the chat with --inbox DIR.", who)
}

// isFileGroup reports whether a group is one that package content uses to announce files.
func isFileGroup(group string) bool {
	return strings.HasPrefix(group, content.Prefix) || strings.HasPrefix(group, content.GroupPrefix)
}
