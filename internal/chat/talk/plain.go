package talk

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/bridge/mark"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxPlain limits the text that is kept of one frame from another program, in bytes.
	maxPlain = 4096

	// recorderDelay staggers the recording of plain text: a chat waits this long for itself and for each chat
	// with a lower ID, so that usually only one chat creates the record.
	recorderDelay = time.Second
	// maxRecorderRank limits that wait, in multiples of recorderDelay.
	maxRecorderRank = 4
)

// hasRecord reports whether a chat that shouts this plain text also sends a record of it.
func hasRecord(shout []byte) bool { return len(shout) <= model.MaxRecordText && utf8.Valid(shout) }

// plainText returns the form of a message that other programs receive.
func plainText(r *record) []byte {
	text := r.Text
	if r.File != (File{}) {
		text = fmt.Sprintf("sends the file %s, which takes a newer zyre chat", r.File.Name)
	}
	if r.From.Guest != "" {
		text = "[guest " + r.Name + "] " + text
	}
	return []byte(text)
}

// shownText returns the part of a frame that the chat shows.
func shownText(frame []byte) string {
	text := strings.TrimRight(usertext.Truncate(string(frame[:min(len(frame), maxPlain+1)]), maxPlain), "\r\n")
	if len(frame) > maxPlain {
		text += fmt.Sprintf("… (%d bytes)", len(frame))
	}
	return text
}

// textsOf returns the frames of a message that are meant for people. If a bridge has forwarded the
// message, each gets a prefix with the author that the bridge claims.
func textsOf(ev *zyre.Event) [][]byte {
	origin, frames, isMarked := mark.Cut(ev.Frames)
	if !isMarked || ev.Kind != zyre.Shout {
		return ev.Frames
	}
	var texts [][]byte
	for _, frame := range frames {
		texts = append(texts, fmt.Appendf(nil, "[%.255s@%.255s] %s", origin.Name, origin.Site, frame))
	}
	return texts
}

// A draft is a provisional entry for plain text. This chat commits it when it is due, unless another
// chat's record of the same shout has replaced it by then.
type draft struct {
	entry *entry
	due   time.Time
}

// receivePlain handles a whisper or shout that has no record. The caller must hold mu.
func (c *Chat) receivePlain(p *peer, ev *zyre.Event) {
	if ev.Kind == zyre.Shout && !slices.Contains(c.joined, ev.Group) {
		return // a peer can name any group
	}
	if ev.Kind == zyre.Whisper && p.Command == "ping" {
		return // pings are meant for programs, not people
	}
	for _, frame := range textsOf(ev) {
		r := record{From: Address{Node: p.ID}, Name: p.Who().Name, Time: c.now().UnixMilli(), Text: shownText(frame)}
		r.Ephemeral = !p.inCluster || !utf8.ValidString(r.Text)
		if ev.Kind == zyre.Whisper {
			r.To = c.host.address()
			r.Order = c.room(Whispers).NextOrder(c.now())
			_, _ = c.acceptWhisper(envelope{Record: r}, p.Who(), true) // fails only if the receiver is a guest
			continue
		}
		r.Room = ev.Group
		r.Order = c.room(r.Room).NextOrder(c.now())
		if p.isChat || !c.hasHistory() {
			r.Ephemeral = true // a chat omits the record only for text that is unfit for history
		}
		c.addPlain(p, r)
	}
}

// addPlain adds the plain text of a shout to its room. The caller must hold mu.
func (c *Chat) addPlain(p *peer, r record) {
	if !r.Ephemeral {
		var expected *entry
		expected, r.Occurrence = c.room(r.Room).MatchShout(&r, c.now())
		if expected != nil {
			c.confirm(expected, p.Who())
			return
		}
	}
	e := c.history.NewEntry(r, 0)
	e.SetAuthor(p.Who())
	e.Plain = true
	e.Provisional = !r.Ephemeral
	wasAdded := c.room(r.Room).Get(e.ID) == nil && c.addEntry(e)
	if wasAdded && e.Provisional {
		delay := time.Duration(c.recorderRank(r.Room)) * recorderDelay
		c.drafts = append(c.drafts, draft{entry: e, due: time.Now().Add(delay)})
		c.draftDue.raise()
	}
	c.emitMessage(Said, e)
}

// recorderRank returns this chat's position, starting at 1, among the chats that store the history of a
// room, in the order of their IDs. The caller must hold mu.
func (c *Chat) recorderRank(room string) int {
	rank := 1
	for _, p := range c.peers {
		if p.hasHistory && p.rooms[room] && p.ID.Compare(c.node.ID()) < 0 {
			rank++
		}
	}
	return min(rank, maxRecorderRank)
}

// draftLoop commits drafts as they become due, until the chat closes.
func (c *Chat) draftLoop() {
	for c.draftDue.wait(c.ctx) {
		for c.pause(recorderDelay / 4) {
			if c.commitDrafts(c.ctx, time.Now()) == 0 {
				break
			}
		}
	}
}

// commitDrafts adds the drafts that are due by at to the history, and sends their records to the other
// chats. It returns the number of remaining drafts.
func (c *Chat) commitDrafts(ctx context.Context, at time.Time) int {
	var written []record
	c.mu.Lock()
	c.drafts = slices.DeleteFunc(c.drafts, func(d draft) bool {
		isReplaced := c.room(d.entry.Room).Get(d.entry.ID) != d.entry
		if isReplaced || d.due.After(at) {
			return isReplaced
		}
		d.entry.Provisional = false
		c.history.Update(d.entry)
		written = append(written, d.entry.Record)
		return true
	})
	left := len(c.drafts)
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	for _, r := range written {
		_ = c.pushRecord(ctx, &r, nil) // a chat that misses it fetches it later
	}
	return left
}
