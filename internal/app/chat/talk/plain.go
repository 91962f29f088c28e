package talk

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/bridge/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxPlain bounds what one frame of another program puts into the chat, in bytes.
	maxPlain = 4096
	// guestPrefixBytes is more than the words before the text of a guest can have.
	guestPrefixBytes = 200

	// recorderDelay is how long a chat waits for each chat with a lower ID to write down plain text.
	recorderDelay = time.Second
	// maxRecorderRank bounds that wait, in multiples of scribeDelay.
	maxRecorderRank = 4
)

// hasRecord reports whether a chat that shouts this plain text also sends a record of it.
func hasRecord(shout []byte) bool { return len(shout) <= MaxText+guestPrefixBytes && utf8.Valid(shout) }

// plainText returns a message as other programs get it.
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
	text := strings.TrimRight(truncate(string(frame[:min(len(frame), maxPlain+1)]), maxPlain), "\r\n")
	if len(frame) > maxPlain {
		text += fmt.Sprintf("… (%d bytes)", len(frame))
	}
	return text
}

// textsOf returns the frames of a message that are for people. Those from another site begin with
// their author, who is only a claim of the bridge.
func textsOf(ev *zyre.Event) [][]byte {
	shout, isMarked := engine.ParseMark(ev.Group, ev.Frames)
	if !isMarked || ev.Kind != zyre.Shout {
		return ev.Frames
	}
	var texts [][]byte
	for _, frame := range shout.Frames {
		texts = append(texts, fmt.Appendf(nil, "[%.255s@%.255s] %s", shout.Name, shout.Site, frame))
	}
	return texts
}

// A draft is plain text that this chat writes down at a certain time, unless another has done so.
type draft struct {
	entry *entry
	due   time.Time
}

// receivePlain handles a whisper or shout that has no record. The caller must hold mu.
func (c *Chat) receivePlain(p *peer, ev *zyre.Event) {
	if ev.Kind == zyre.Shout && !slices.Contains(c.joined, ev.Group) {
		return // a peer can name any group
	}
	if ev.Kind == zyre.Whisper && p.command == "ping" {
		return // a greeting for programs
	}
	for _, frame := range textsOf(ev) {
		r := record{From: Address{Node: p.id}, Name: p.who().Name, Time: c.now().UnixMilli(), Text: shownText(frame)}
		r.Ephemeral = !p.inCluster || !utf8.ValidString(r.Text)
		if ev.Kind == zyre.Whisper {
			r.To = c.host.address()
			r.Order = c.room(Whispers).nextOrder(c.now())
			_, _ = c.acceptWhisper(r, p.member, true) // it fails only for a guest
			continue
		}
		r.Room = ev.Group
		r.Order = c.room(r.Room).nextOrder(c.now())
		r.Ephemeral = r.Ephemeral || p.isChat || !c.hasHistory()
		c.addPlain(p, r)
	}
}

// addPlain adds the plain text of a shout to its room. The caller must hold mu.
func (c *Chat) addPlain(p *peer, r record) {
	if !r.Ephemeral {
		heard := c.room(r.Room).plain
		if e := heard.arrived(r.textID(), c.now()); e != nil {
			c.confirm(e, p.member)
			return
		}
		r.Occurrence = 1
		if latest := heard.latest[r.textID()]; latest != nil {
			r.Occurrence = min(latest.Occurrence+1, maxOrder)
		}
	}
	e := c.newEntry(r, 0)
	e.FromAuthor = true
	e.Member = p.member
	e.Plain = true
	e.provisional = !r.Ephemeral
	if c.room(r.Room).byID[e.ID] == nil && c.addEntry(e) && e.provisional {
		c.drafts = append(c.drafts, draft{e, time.Now().Add(time.Duration(c.recorderRank(r.Room)) * recorderDelay)})
		c.draftDue.raise()
	}
	c.emitMessage(Said, e)
}

// recorderRank returns this chat's place, from 1, among those that keep the history of a room. The caller
// must hold mu.
func (c *Chat) recorderRank(room string) int {
	rank := 1
	for _, p := range c.peers {
		if p.hasHistory && p.rooms[room] && p.id.Compare(c.node.ID()) < 0 {
			rank++
		}
	}
	return min(rank, maxRecorderRank)
}

// adoptDuplicate lets a new record of plain text take over what this chat knows about the same shout. It
// reports whether seats have seen that shout. The caller must hold mu.
func (c *Chat) adoptDuplicate(e *entry) bool {
	r := c.room(e.Room)
	twin := r.shown(e.shownID())
	if e.Occurrence == 0 || twin == nil {
		return false
	}
	e.FromAuthor = twin.FromAuthor
	e.Member = twin.Member
	e.Unread = twin.Unread
	if twin.provisional {
		r.drop(twin)
	}
	return true
}

// draftLoop runs until the chat closes.
func (c *Chat) draftLoop() {
	for c.draftDue.wait(c.ctx) {
		for c.pause(recorderDelay / 4) {
			if c.commitDrafts(c.ctx, time.Now()) == 0 {
				break
			}
		}
	}
}

// commitDrafts makes the drafts that are due at a time part of the history, and tells the other chats.
// It returns how many drafts are left.
func (c *Chat) commitDrafts(ctx context.Context, at time.Time) int {
	var written []record
	c.mu.Lock()
	c.drafts = slices.DeleteFunc(c.drafts, func(d draft) bool {
		isReplaced := c.room(d.entry.Room).byID[d.entry.ID] != d.entry
		if isReplaced || d.due.After(at) {
			return isReplaced
		}
		d.entry.provisional = false
		c.store(d.entry)
		written = append(written, d.entry.record)
		return true
	})
	left := len(c.drafts)
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	for _, r := range written {
		_ = c.pushRecord(ctx, &r) // a chat that misses it fetches it later
	}
	return left
}
