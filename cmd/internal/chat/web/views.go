package web

import (
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// These types are sent to the page, and web/chat/src/api.ts mirrors them. Control characters and
// bidirectional overrides in their names and texts are escaped.

type seatView struct {
	Guest  string `json:"guest"` // see talk.Seat.StorageID; without a seat, the ID that it would get
	Seated bool   `json:"seated"`
	Host   string `json:"host"`
	Role   role   `json:"role,omitempty"`
	Offer  string `json:"offer,omitempty"` // the name on the seat whose device link the browser has opened

	DraftsFrom string `json:"draftsFrom,omitempty"` // see windowState
}

type whoView struct {
	Conversation  conversation `json:"conversation"`
	ID            string       `json:"id"`
	Name          string       `json:"name"`
	Unquoted      string       `json:"unquoted,omitempty"` // for mentions, if Name has quotes
	Note          string       `json:"note,omitempty"`     // such as "guest of ann"
	Authenticated bool         `json:"proved,omitempty"`
	Doubtful      bool         `json:"doubtful,omitempty"`
}

func viewWho(who talk.Who) whoView {
	note := strings.TrimSpace(who.Note() + " " + who.Tag)
	v := whoView{
		Conversation: conversationWith(who), ID: who.ID(), Name: usertext.Line(talk.QuoteName(who.Name)), Note: usertext.Line(note),
		Authenticated: who.IsAuthenticated(), Doubtful: who.Doubtful,
	}
	if name := usertext.Line(who.Name); name != v.Name {
		v.Unquoted = name
	}
	return v
}

type personView struct {
	whoView
	Here      bool           `json:"here"`
	IsHost    bool           `json:"isHost,omitempty"`  // the person hosts this page
	IsGuest   bool           `json:"isGuest,omitempty"` // the person is a guest of this page's host
	Rooms     []conversation `json:"rooms,omitempty"`
	Plain     bool           `json:"plain,omitempty"`
	Seen      int64          `json:"seen,omitempty"`      // Unix milliseconds
	Removable bool           `json:"removable,omitempty"` // by the host
}

func viewPerson(p talk.Person, chat *talk.Chat) personView {
	v := personView{whoView: viewWho(p.Who), Here: p.Here, IsHost: p.Address == talk.Address{Node: chat.Node().ID()}}
	v.IsGuest = p.Guest != "" && p.Node == chat.Node().ID()
	v.Plain = p.Plain
	isRemoteGuest := p.Guest != "" && !v.IsGuest
	v.Removable = !p.Here && !isRemoteGuest
	if !p.Seen.IsZero() {
		v.Seen = p.Seen.UnixMilli()
	}
	for _, room := range p.Rooms {
		v.Rooms = append(v.Rooms, inRoom(room))
	}
	return v
}

type roomView struct {
	Conversation conversation `json:"conversation"`
	Name         string       `json:"name"`
}

func viewRoom(name string) roomView {
	return roomView{Conversation: inRoom(name), Name: usertext.Line(name)}
}

type presenceView struct {
	Role    role         `json:"role"`
	Devices []deviceView `json:"devices,omitempty"`
	Owner   *ownerView   `json:"owner,omitempty"`
	Self    whoView      `json:"self"`
	Host    string       `json:"host"`
	Rooms   []roomView   `json:"rooms"`
	People  []personView `json:"people"`
	Days    int          `json:"days"` // days of history that the host keeps; 0 for none
	Keep    string       `json:"keep"` // how far back the seat can read, such as "90 days" or "forever"
	MaxText int          `json:"maxText"`
	MaxFile int64        `json:"maxFile"`
	// SecretNames are patterns for the names of files that the page sends only after a warning.
	SecretNames    []string `json:"secretNames"`
	MaxRecipients  int      `json:"maxRecipients"`
	Encrypted      bool     `json:"encrypted,omitempty"` // the mesh, not the page
	DeletionCaveat string   `json:"deletionCaveat"`
	Warning        string   `json:"warning,omitempty"`
}

func viewPresence(chat *talk.Chat, seat *talk.Seat) *presenceView {
	v := &presenceView{
		Self: viewWho(seat.Self()), Host: usertext.Line(chat.Host().Self().Name),
		Rooms: []roomView{}, People: []personView{}, MaxText: talk.MaxText, MaxFile: seat.MaxUpload(),
		SecretNames: secrets.Set{}.Names(), MaxRecipients: talk.MaxRecipients,
		Encrypted: chat.IsEncrypted(), DeletionCaveat: talk.DeletionCaveat,
	}
	if chat.IsUnsaved() {
		v.Warning = talk.UnsavedWarning
	}
	v.Self.Name = usertext.Line(seat.Self().Name) // without quotes, because the page edits it and looks for mentions of it
	if chat.History() == talk.Shared {
		v.Days = talk.Days
		v.Keep = keepFor(chat, seat)
	}
	for _, room := range chat.Rooms() {
		v.Rooms = append(v.Rooms, viewRoom(room))
	}
	for _, p := range seat.People() {
		if p.Command == "" {
			v.People = append(v.People, viewPerson(p, chat))
		}
	}
	return v
}

type fileView struct {
	Name    string `json:"name"`
	Size    int64  `json:"size"`
	NotKept bool   `json:"notKept,omitempty"`
}

type messageView struct {
	ID           string       `json:"id"`
	Conversation conversation `json:"conversation"`
	Order        int64        `json:"order"`
	Time         int64        `json:"time"` // Unix milliseconds
	From         whoView      `json:"from"`
	To           whoView      `json:"to,omitzero"`
	Text         string       `json:"text"`
	File         fileView     `json:"file,omitzero"`
	Batch        batchView    `json:"batch,omitzero"`
	Own          bool         `json:"own,omitempty"`
	CanDelete    bool         `json:"canDelete,omitempty"`
	PassedOn     bool         `json:"passedOn,omitempty"`
	State        talk.State   `json:"state,omitempty"`
	Reason       string       `json:"reason,omitempty"`
	Unreceived   bool         `json:"unreceived,omitempty"`
	Missing      whoView      `json:"missing,omitzero"`
	Earlier      string       `json:"earlier,omitempty"` // see talk.Message
	Title        string       `json:"title,omitempty"`   // with Earlier: the name of the conversation
}

func viewMessage(m talk.Message) messageView {
	v := messageView{
		ID: m.ID, Conversation: conversationOf(m), Order: m.Order, Time: m.Time.UnixMilli(), From: viewWho(m.From),
		Text: usertext.Lines(m.Text), Own: m.Own, PassedOn: m.PassedOn, State: m.State, Reason: usertext.Line(m.Reason),
		CanDelete: m.CanDelete, Unreceived: m.Unreceived,
	}
	if m.Earlier != "" {
		v.Earlier = m.Earlier
		v.Title = titleOf(m)
	}
	if m.IsCanceled() {
		v.State = "canceled"
		v.Reason = ""
	}
	if m.Missing != nil {
		v.Missing = viewWho(*m.Missing)
	}
	if m.Room == "" && m.Party == nil {
		v.To = viewWho(m.To)
	}
	if m.File != (talk.File{}) {
		v.File = fileView{Name: fileName(m.File), Size: m.File.Size, NotKept: m.NotKept}
		v.Batch = batchView{ID: m.Batch.ID, Count: m.Batch.Count}
	}
	return v
}

// maxAlert is the number of characters of a message that a notification shows.
const maxAlert = 200

func viewAlert(m talk.Message) messageView {
	m.Text = fmt.Sprintf("%.*s", maxAlert, m.Text)
	return viewMessage(m)
}

type summaryView struct {
	Last   int64      `json:"last"`            // the Order of the last message
	Batch  string     `json:"batch,omitempty"` // the ID of the last batch, which the page must not count again
	Unread int        `json:"unread"`
	Read   *int64     `json:"read,omitempty"` // for the host, the Order before the first unread message
	With   *whoView   `json:"with,omitempty"`
	Party  *partyView `json:"party,omitempty"`
	// Alert is the newest unread message that notifies. With it, a page can announce messages that it was not
	// sent one by one.
	Alert *messageView `json:"alert,omitempty"`
}
