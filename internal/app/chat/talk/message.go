package talk

import (
	"cmp"
	"time"
)

// A Message is what a seat sees of something that was said.
type Message struct {
	ID   string // the same in all chats
	Room string // empty for a whisper
	// Order and then ID sort the messages of a room, alike in all chats. They sort whispers as they
	// have arrived here.
	Order int64
	Time  time.Time // by the clock of this computer
	From  Who
	To    Who // of a whisper
	Text  string
	File  File // zero without an attachment

	Own      bool // this seat has written it
	Unread   bool // the host has not read it; always false for guests
	PassedOn bool // it has come from another chat than its author's, so nothing in From is proved
	Plain    bool // it is the plain text of a program that is not this chat

	State  State  // of a whisper that this seat has written
	Reason string // why it has failed
}

// Compare sorts the messages of one room, or whispers.
func (m Message) Compare(other Message) int {
	return cmp.Or(cmp.Compare(m.Order, other.Order), cmp.Compare(m.ID, other.ID))
}

// A File describes an attachment.
type File struct {
	Name   string `json:"name"` // as its sender claims: not fit for a path
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
}

// State says what has become of a whisper.
type State string

// The states of a whisper.
const (
	Waiting   State = "waiting"   // for its receiver
	Held      State = "held"      // the receiver is a guest who is away, and their host has it
	Delivered State = "delivered" // the receiver has it
	Sent      State = "sent"      // to a program that confirms nothing
	Failed    State = "failed"
)
