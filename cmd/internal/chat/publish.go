package chat

import (
	"cmp"
	"context"
	"path"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// Programs such as zyre receive cannot fetch attachments, so the host's own are also published to them with
// package content. They attribute a file to the node that publishes it, and may run a command for it. Files
// from guests and linked devices are therefore never published.

// maxUnpublished limits the attachments of a room that wait for such a peer. The oldest are dropped.
const maxUnpublished = 10_000

// onOwnAttachment records a file that the host has sent.
func (c *Session) onOwnAttachment(m talk.Message) {
	f := c.files
	if m.IsNote() {
		return
	}
	f.unfetched[m.ID] = m
	if m.Room != talk.Whispers && !m.FromDevice {
		waiting := f.unpublished[m.Room]
		f.unpublished[m.Room] = append(waiting[max(0, len(waiting)+1-maxUnpublished):], m)
	}
}

// forget stops offering the file of a deleted message.
func (f *transfers) forget(m talk.Message) {
	delete(f.unfetched, m.ID)
	f.unpublished[m.Room] = slices.DeleteFunc(f.unpublished[m.Room], func(other talk.Message) bool { return other.ID == m.ID })
	if len(f.unpublished[m.Room]) == 0 {
		delete(f.unpublished, m.Room)
	}
	if name, ok := f.publishedAs[m.ID]; ok && f.content != nil {
		_ = hooks.Of(f.content).Unpublish(m.Room, name) // fails only if publishing has failed too
	}
}

// publishAttachments publishes the host's attachments in each room that has a peer who cannot fetch them.
// Publishing reads a file once more, so it waits until then.
func (c *Session) publishAttachments() {
	f := c.files
	if clock.IsClosed(c.ended) {
		return // the session only shows its last events
	}
	needsContent := func(p zyre.Peer) bool { return !c.talk.SupportsOffers(p.ID) }
	for room, messages := range f.unpublished {
		if f.isPublishing || !slices.ContainsFunc(c.node.PeersByGroup(room), needsContent) {
			continue
		}
		delete(f.unpublished, room)
		names := namesInInbox(c.seat.Messages(room, -1))
		for _, m := range messages {
			name := f.unusedName(cmp.Or(names[m.ID], m.File.Name), m)
			names[m.ID] = name
			f.published[name] = m
			f.publishedAs[m.ID] = name
			f.arrived[name] = false
		}
		attachErr := f.attach()
		f.isPublishing = true
		c.inBackground(func() error {
			if attachErr != nil {
				return attachErr
			}
			return f.publish(messages, names)
		}, func(err error) {
			f.isPublishing = false
			for _, m := range messages {
				if c.talk.IsDeleted(room, m.ID) { // while it was being published
					f.forget(m)
				}
			}
			if err != nil {
				c.note("Chats in %s can /get your files, but some could not be published for programs such as zyre receive: %s.",
					console.Escape(room), console.Escape(err.Error()))
			}
			c.publishAttachments()
		})
	}
}

// unusedName numbers a name that another file in the room was published under, as happens after a deletion.
func (f *transfers) unusedName(name string, m talk.Message) string {
	dir, base := path.Split(name)
	for n := 1; ; n++ {
		name = dir + talk.Numbered(base, n)
		if other := f.published[name]; other.Room != m.Room || other.File.SHA256 == m.File.SHA256 {
			return name
		}
	}
}

// publish publishes stored attachments without copying them, and returns the first error.
func (f *transfers) publish(messages []talk.Message, names map[string]string) (first error) {
	for _, m := range messages {
		stored, err := f.talk.Pin(m.File) // receivers would delete their copies if it were evicted
		if err == nil {
			err = hooks.Of(f.content).PublishInPlace(m.Room, stored, names[m.ID])
		}
		first = cmp.Or(first, err)
	}
	return first
}

// namesInInbox returns, by message ID, the names under which a room's attachments are published. A name is
// numbered if the room has earlier files with that name, so that none is overwritten.
func namesInInbox(room []talk.Message) map[string]string {
	names := map[string]string{}
	sums := map[string][]string{} // by name
	for _, m := range room {
		if m.File == (talk.File{}) {
			continue
		}
		name := m.File.Name
		if !slices.Contains(sums[name], m.File.SHA256) {
			sums[name] = append(sums[name], m.File.SHA256)
		}
		dir, base := path.Split(name)
		names[m.ID] = dir + talk.Numbered(base, slices.Index(sums[name], m.File.SHA256)+1)
	}
	return names
}

// wantsPublished decides whether the inbox receives a file through package content.
func (f *transfers) wantsPublished(_ context.Context, ev content.Event) bool {
	select {
	case <-f.attached:
		return !f.isAttachment(&ev) && !f.isRepeated(&ev)
	case <-f.closed:
		return false
	}
}

// isRepeated reports whether an event is about a file from a chat that the inbox has received before. A chat
// publishes files above talk.MaxFile, and those for another cluster. It offers them again whenever it connects, even
// if the user has moved them away.
func (f *transfers) isRepeated(ev *content.Event) bool {
	p, _ := f.talk.Node().Peer(ev.Peer)
	if f.options.Inbox == "" || p.Headers[talk.Header] == "" || ev.Group == "" {
		return false
	}
	file := hooks.File{Group: ev.Group, Name: ev.File.Path, SHA256: ev.File.SHA256.String()}
	return slices.ContainsFunc(hooks.Of(f.content).Inbox.Receipts(), func(r hooks.Receipt) bool { return r.File == file })
}

// isAttachment reports whether an event is about a published file that its peer transfers as an attachment
// instead. That happens in a room that also has other programs.
func (f *transfers) isAttachment(ev *content.Event) bool {
	return ev.Group != "" && ev.File.Size <= talk.MaxFile && f.talk.SupportsOffers(ev.Peer)
}
