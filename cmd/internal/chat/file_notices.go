package chat

import (
	"net/netip"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// maxTallies limits the unfinished batches whose notices are being counted.
const maxTallies = 1000

// A tally identifies a series of notices about the files of one batch.
type tally struct {
	what  string
	batch string
	who   talk.Address
}

// summarize reports whether to show the notice about a file, or a summary because the file completes its
// batch. A person sees only the first notice of a large batch; a script sees all of them.
func (c *Session) summarize(what string, m talk.Message, who talk.Address) (showFile, showSummary bool) {
	if c.isPiped || !ui.IsCollapsed(m) {
		return true, false
	}
	tallies := c.files.tallies
	key := tally{what, m.Batch.ID, who}
	if tallies[key] == 0 && len(tallies) >= maxTallies {
		clear(tallies)
	}
	tallies[key]++
	count := tallies[key]
	if count == m.Batch.Count {
		delete(tallies, key)
	}
	return count == 1, count == m.Batch.Count
}

// jsonFileEvent is the --json line for an attachment that was saved, sent to an inbox, or not received.
type jsonFileEvent struct {
	transfer.JSONEvent
	Guest *ui.JSONGuest `json:"guest,omitempty"`
	Batch talk.Batch    `json:"batch,omitzero"`
}

// fileEvent returns an event about the attachment of m. peer is its sender or, for SENT, its receiver.
func fileEvent(kind string, m talk.Message, peer talk.Who) jsonFileEvent {
	ev := jsonFileEvent{Batch: m.Batch, Guest: ui.GuestOf(peer), JSONEvent: transfer.JSONEvent{
		Type: kind, Peer: peer.Node.String(), Name: peer.Name,
		Group: m.Room, File: m.File.Name, Size: &m.File.Size, SHA256: m.File.SHA256,
	}}
	if m.IsByHost() {
		ev.Member = peer.Member
	}
	return ev
}

func (c *Session) printJSON(ev any) {
	if c.out.JSON {
		c.out.Object(ev)
		_ = c.out.Flush() // a closed pipe ends the process by signal
	}
}

// onArrival notifies the user of the result of saving an attachment in the inbox.
func (c *Session) onArrival(a arrival) {
	who := c.style.Who(a.From)
	name := console.Escape(a.File.Name)
	if a.File == (talk.File{}) {
		c.note("The inbox cannot list the files of %s in %s: %s", who, console.Escape(a.Room), console.Escape(a.err.Error()))
		return
	}
	ev := fileEvent(content.Delivered.String(), a.Message, a.From)
	if a.err != nil {
		ev.Type = content.Failed.String()
		ev.Reason = a.err.Error()
		c.printJSON(ev)
		if showFile, _ := c.summarize(ev.Type, a.Message, a.From.Address); showFile {
			c.note("not received: %s from %s (%s)%s", name, who, console.Escape(ev.Reason), c.restOfBatch(a.Message))
		}
		return
	}
	if inside, err := filepath.Rel(c.files.saver.dir, a.path); err == nil {
		a.path = filepath.Join(c.opt.Content.Inbox, inside) // as the user wrote it
	}
	ev.Path = a.path
	c.printJSON(ev)
	showFile, showSummary := c.summarize(ev.Type, a.Message, a.From.Address)
	if showFile {
		if !strings.Contains(a.File.Name, "/") {
			name = console.Escape(filepath.Base(a.path)) // the saved name may have a number appended
		}
		c.note("%s sends %s (%s), stored as %s", who, name, usertext.Size(a.File.Size), console.Escape(a.path))
	}
	if showSummary {
		c.note("All %d files from %s are in the inbox.", a.Batch.Count, who)
	}
}

// restOfBatch returns a remark for the only failure of a batch that is shown, or "".
func (c *Session) restOfBatch(m talk.Message) string {
	if c.isPiped || !ui.IsCollapsed(m) {
		return ""
	}
	return ". Further failures are not shown; /files lists what is saved."
}

// onFetched tells the user that somebody has fetched a file of theirs, unless a chat has only cached it.
func (c *Session) onFetched(taken *talk.Event) {
	m := taken.Message
	who := c.style.Who(taken.Who)
	delete(c.files.unfetched, m.ID)
	c.files.taken++
	if taken.ToInbox {
		ev := fileEvent(content.Sent.String(), m, taken.Who)
		p, _ := c.node.Peer(taken.Who.Node)
		if remote, err := netip.ParseAddrPort(strings.TrimPrefix(p.Endpoint, "tcp://")); err == nil {
			ev.Remote = remote.String()
		}
		c.printJSON(ev)
	} else if !taken.Asked {
		return
	}
	showFile, showSummary := c.summarize("taken", m, taken.Who.Address)
	switch {
	case showSummary && taken.ToInbox:
		c.note("sent all %d files to %s", m.Batch.Count, who)
	case showSummary:
		c.note("%s has downloaded all %d files.", who, m.Batch.Count)
	case showFile && taken.ToInbox:
		c.note("sent %s %s to %s for group %s", console.Escape(m.File.Name), usertext.Size(m.File.Size),
			console.NameWithID(taken.Who.Name, taken.Who.Node), console.Escape(m.Room))
	case showFile:
		c.note("%s has downloaded %s.", who, console.Escape(m.File.Name))
	}
}

// onTransfer tells the user what has happened to a file that package content transfers.
func (c *Session) onTransfer(ev *content.Event) {
	if c.files.isAttachment(ev) {
		return // the inbox declines it, and downloads the attachment instead
	}
	if ev.Kind == content.Failed && !ev.Remote.IsValid() && !ev.File.Deleted && c.files.isRepeated(ev) {
		return
	}
	c.printJSON(transfer.JSONOf(ev))
	name := console.Escape(ev.File.Path)
	switch ev.Kind {
	case content.Delivered:
		c.note("%s sends %s (%s), stored as %s", c.style.Who(c.hostOf(ev.Peer, ev.Name)), name, usertext.Size(ev.File.Size), console.Escape(ev.Path))
	case content.Retracted:
		c.note("%s has withdrawn %s", c.style.Who(c.hostOf(ev.Peer, ev.Name)), name)
	case content.Sent:
		c.files.arrived[ev.File.Path] = true
		if showFile, showSummary := c.summarize("sent", c.files.published[ev.File.Path], talk.Address{Node: ev.Peer}); showSummary {
			c.note("sent all %d files to %s", c.files.published[ev.File.Path].Batch.Count, c.style.Who(c.hostOf(ev.Peer, ev.Name)))
		} else if showFile {
			c.note("sent %s", transfer.Describe(ev))
		}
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
