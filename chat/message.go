package chat

import (
	"cmp"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// A Message is a snapshot of a message in a room or a private conversation.
type Message struct {
	ID           string // the same in all chats
	Conversation *Conversation
	From         Person
	Time         time.Time // the author's timestamp if it is plausible, otherwise the local one
	Text         string
	File         *File // nil without an attachment

	Own bool // this chat's user wrote it
	// Relayed means that only a third chat has supplied the message, as history, so all of From is a claim.
	Relayed bool
	// Unreceived means that this is the user's own room message, and that no other chat is known to have it. It is
	// sent when one connects, and a Changed event reports that. A program that only exchanges plain text does not
	// count. A chat counts from when the message is sent to it, until it disconnects without having acknowledged it.
	Unreceived bool

	Delivery Delivery // empty, except for the user's own private messages
	Reason   string   // why Delivery is Failed, or which members of a conversation have left
}

// A File describes an attachment. Open it with [Chat.Fetch].
type File struct {
	// Name is a slash-separated relative path. It is safe to create inside a directory on any system, but the
	// sender chose it, so take care not to overwrite an existing file.
	Name string
	Size int64 // bytes
	// NotKept means that Options.Keep stores the message beyond 30 days, but that the chat has not stored the file
	// and will not download it automatically. Fetch keeps it, as long as somebody who is online still has it.
	NotKept bool
}

// Delivery is the state of a private message. With several recipients, it is the least advanced of theirs.
type Delivery string

// The delivery states.
const (
	// Waiting means that a recipient lacks the message or its file. It is queued for up to 30 days. A chat
	// downloads up to 256 MiB per sender automatically, and other files only when its user opens them.
	Waiting Delivery = "waiting"
	// Delivered means that all recipients have the message and its file.
	Delivered Delivery = "delivered"
	// Sent means that the recipient is a plain-text program, which does not acknowledge messages.
	Sent Delivery = "sent"
	// Failed means that delivery has been given up.
	Failed Delivery = "failed"
)

func deliveryOf(state talk.State) Delivery {
	switch state {
	case talk.Waiting, talk.Held, talk.Offered:
		return Waiting
	case talk.Delivered:
		return Delivered
	case talk.Sent:
		return Sent
	case talk.Failed:
		return Failed
	}
	return ""
}

// A Person is a snapshot of a user of any chat, or of a program that exchanges plain text.
type Person struct {
	// ID distinguishes people with the same name, and can be passed to [Chat.With]. It survives restarts if
	// their chat stores its identity. Treat it as opaque: with Config.Security, it also names their key, unless
	// Options.Dir records that, so two chats can have different IDs for one person. With accepts both.
	ID   string
	Name string // claimed, not authenticated
	// Member is the authenticated name from a roster or keyring. It is empty without those, and for people in a
	// browser, who have no key of their own.
	Member string
	Online bool

	label string // see String
}

// String returns the name as zyre chat shows it: "✓ann" if it is authenticated, "~ann" if it is not but others
// are, and "Mia (guest of ann)" for a guest. Control characters are escaped, but HTML is not.
func (p Person) String() string { return cmp.Or(p.label, talk.QuoteName(p.Name)) }

func personOf(w talk.Who, isOnline bool) Person {
	p := Person{ID: w.PersonID(), Name: w.Name, Member: w.Member, Online: isOnline, label: w.String()}
	if w.Guest != "" {
		p.Member = "" // it is that of the host
	}
	return p
}

// People returns the other people who are online, followed by those who were seen in the last 30 days and can
// return under the same ID. Each group is sorted by name.
func (c *Chat) People() []Person { return c.peopleWhere(func(talk.Person) bool { return true }) }

func (c *Chat) peopleWhere(matches func(talk.Person) bool) (people []Person) {
	for _, p := range c.seat.People() {
		isCommand := p.Command != "" // such as zyre ping
		if !isCommand && matches(p) {
			people = append(people, personOf(p.Who, p.Here))
		}
	}
	return people
}

// online reports by address who is online, including the user.
func (c *Chat) online() map[talk.Address]bool {
	online := map[talk.Address]bool{{Node: c.core.Node().ID()}: true}
	for _, p := range c.seat.People() {
		online[p.Address] = p.Here
	}
	return online
}

func (c *Chat) messageOf(m talk.Message, online map[talk.Address]bool) Message {
	out := Message{
		ID:           m.ID,
		Conversation: c.conversation(m.Conversation()),
		From:         personOf(m.From, online[m.From.Address]),
		Time:         m.Time,
		Text:         m.Text,
		Own:          m.Own,
		Relayed:      m.PassedOn,
	}
	if !m.IsByHost() {
		out.From.Member = ""
	}
	if m.File != (talk.File{}) {
		out.File = &File{Name: talk.SafePath(m.File.Name), Size: m.File.Size, NotKept: m.NotKept}
	}
	if m.Room == talk.Whispers {
		out.Delivery = deliveryOf(m.State)
		out.Reason = m.Reason
	} else {
		out.Unreceived = m.Unreplicated
	}
	return out
}
