package ui

import (
	"io"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// jsonMessage is a message of a chat, as --json prints it.
type jsonMessage struct {
	console.JSONEvent
	Time  time.Time  `json:"time"`
	Guest *JSONGuest `json:"guest,omitempty"`
	File  *jsonFile  `json:"file,omitempty"`
	ID    string     `json:"id,omitempty"`
	With  []string   `json:"with,omitempty"` // the IDs that /with needs for a reply
}

// A JSONGuest identifies a guest in the output of --json.
type JSONGuest struct {
	ID   string `json:"id"`
	Host string `json:"host"`
}

// GuestOf returns nil unless a person is a guest.
func GuestOf(who talk.Who) *JSONGuest {
	if who.Guest == "" {
		return nil
	}
	return &JSONGuest{ID: who.Guest, Host: who.Host}
}

type jsonFile struct {
	talk.File
	Number  int        `json:"number"` // for /get
	Batch   talk.Batch `json:"batch,omitzero"`
	NotKept bool       `json:"not_kept,omitempty"`
}

type jsonDeleted struct {
	Type string `json:"type"`
	ID   string `json:"id"`
}

type jsonPage struct {
	Type string `json:"type"`
	URL  string `json:"url"`
}

// jsonLines is the display of --json. Everything except messages goes to standard error as text.
type jsonLines struct {
	*transcript
	out *console.Printer
}

func newJSONLines(out *console.Printer, errs io.Writer, st *Style) *jsonLines {
	t := newTranscript(&plainScreen{out: errs}, st, true)
	t.bullet = ""
	return &jsonLines{t, out}
}

func (j *jsonLines) Refresh() { _ = j.out.Flush() } // the last Flush returns the error

func (j *jsonLines) Said(m talk.Message) {
	j.isNew(m)
	switch {
	case m.IsNote():
		j.print("NOTE", m, console.Identity{})
	case m.Own:
	case m.Plain: // it was printed as an event of the node
	case m.Room == talk.Whispers:
		j.print("WHISPER", m, j.out.IdentityOf(m.From.Node))
	default:
		j.print("SHOUT", m, j.out.IdentityOf(m.From.Node))
	}
}

func (j *jsonLines) Deleted(m talk.Message) { j.out.Object(jsonDeleted{Type: "DELETED", ID: m.ID}) }

func (j *jsonLines) Recalled(room string, messages []talk.Message) {
	for _, m := range messages {
		if room != talk.Whispers && j.isNew(m) {
			j.print("HISTORY", m, console.Identity{})
		}
	}
}

// print prints a message. identity is what its node is currently authenticated as.
func (j *jsonLines) print(kind string, m talk.Message, identity console.Identity) {
	line := jsonMessage{
		JSONEvent: console.JSONEvent{Type: kind, Peer: m.From.Node.String(), Name: m.From.Name, Group: m.Room, Frames: &[]string{m.Text}},
		Time:      m.Time,
		Guest:     GuestOf(m.From),
		ID:        m.ID,
	}
	if m.Party != nil {
		for _, who := range m.Party.Others {
			line.With = append(line.With, who.ID())
		}
	}
	switch {
	case m.PassedOn, !m.IsByHost():
	case identity.Member == m.From.Member:
		line.Identity = identity
	default:
		line.Member = m.From.Member
	}
	if n := j.style.Number(m); n > 0 {
		line.File = &jsonFile{m.File, n, m.Batch, m.NotKept}
	}
	j.out.Object(line)
}

func (j *jsonLines) Link(urls, code []string) {
	j.out.Object(jsonPage{Type: "PAGE", URL: urls[0]})
	j.Refresh()
	j.transcript.Link(urls, code)
}
