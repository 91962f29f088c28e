package talk

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/talk/model"
)

// An earlierIndex finds the messages of all earlier histories. It is immutable.
type earlierIndex struct {
	histories      []*EarlierHistory
	byID           map[string]*Message
	byRoom         map[string][]*Message // sorted by Order
	byConversation map[string][]*Message // the same
	latest         []Message             // the last of each conversation, most recent first
}

func newEarlierIndex(histories []*EarlierHistory) *earlierIndex {
	index := &earlierIndex{
		histories:      slices.DeleteFunc(histories, func(h *EarlierHistory) bool { return len(h.Messages) == 0 }),
		byID:           map[string]*Message{},
		byRoom:         map[string][]*Message{},
		byConversation: map[string][]*Message{},
	}
	for _, h := range index.histories {
		for i := range h.Messages {
			m := &h.Messages[i]
			conversation := m.Conversation().ID()
			index.byID[m.ID] = m
			index.byRoom[m.Room] = append(index.byRoom[m.Room], m)
			index.byConversation[conversation] = append(index.byConversation[conversation], m)
		}
	}
	for _, messages := range index.byConversation {
		index.latest = append(index.latest, *messages[len(messages)-1])
	}
	slices.SortFunc(index.latest, func(a, b Message) int { return b.Time.Compare(a.Time) })
	return index
}

// copyMessages fills a new history with what the host can read in its directory.
func (h *EarlierHistory) copyMessages(c *Chat, d *dormant) {
	stored := d.files.Contents()
	for _, room := range d.RoomNames() {
		entries := d.All(room)
		h.Messages = slices.Grow(h.Messages, len(entries))
		for _, e := range entries {
			isHosts := room != Whispers || c.host.isPartyTo(e)
			if !isHosts || e.IsDeletion() || !d.IsShown(e) {
				continue
			}
			m := c.viewEarlier(e, h.ID)
			m.Order = h.firstOrder + int64(len(h.Messages))
			m.NotKept = m.File != File{} && !stored[m.File.SHA256].IsComplete
			if len(h.Messages) == 0 || m.Time.Before(h.First) {
				h.First = m.Time
			}
			if m.Time.After(h.Last) {
				h.Last = m.Time
			}
			h.Messages = append(h.Messages, m)
		}
	}
}

// viewEarlier is like Seat.view for an entry of the earlier history with an ID.
func (c *Chat) viewEarlier(e *entry, historyID string) Message {
	// A peer can repeat the record in the present mesh, so its own ID would be ambiguous.
	local := func(id string) string { return model.HashOf([]string{historyID, id}).String() }
	c.mu.Lock()
	defer c.mu.Unlock()
	m := Message{
		ID: local(e.ShownID().String()), Earlier: historyID, Room: e.Room, Time: e.ShownTime(),
		From: c.people.WithMarks(Who{Address: e.From, Name: e.Name, Host: e.Host, Member: e.Member, KeyTag: e.KeyTag}),
		Text: e.Text, File: e.File, Batch: e.Batch(),
		Own: c.host.wrote(e), PassedOn: !e.FromAuthor, FromDevice: e.IsFromDevice(),
	}
	if m.Batch != (Batch{}) {
		m.Batch.ID = local(m.Batch.ID)
		m.Text = ""
	}
	if e.Room != Whispers {
		return m
	}
	m.To = c.people.WithMarks(e.Receiver)
	self := e.To
	if m.Own {
		self = e.From
		m.State, m.Reason = earlierFailure(e)
	}
	if e.With != nil {
		m.Party = &Party{ID: model.PartyID(e.With)}
	}
	for _, p := range e.With {
		if p.Address != self {
			m.Party.Others = append(m.Party.Others, c.people.WithMarks(Who{Address: p.Address, Name: p.Name, Host: p.Host}))
		}
	}
	return m
}

// earlierFailure returns Message.State and Reason for an undelivered whisper, and nothing for any other.
func earlierFailure(e *entry) (State, string) {
	switch e.State {
	case Waiting:
		return Failed, "it was still queued when you left that chat"
	case Failed:
		return Failed, e.Reason
	}
	return "", ""
}
