package model

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
)

// State is the delivery state of a whisper.
type State string

// The states of a whisper.
const (
	Waiting   State = "waiting"   // not delivered yet
	Held      State = "held"      // the receiver is an offline guest, and their host stores it
	Offered   State = "offered"   // the offer has arrived, but its file has not; never stored or sent
	Delivered State = "delivered" // the receiver has it
	Sent      State = "sent"      // sent to a program that does not acknowledge whispers
	Failed    State = "failed"
)

// A message in a private conversation is an ordinary whisper to each recipient, accompanied by the list of
// participants. The copy for the first recipient represents the message: the author sees only that one, and
// all seats know the message by its ID.

// MaxRecipients limits the people in a private conversation, not counting the author.
const MaxRecipients = 20

// A Participant is a person in a private conversation. Lists of them are sorted, and include the author.
type Participant struct {
	Address
	Name string `json:"name"` // claimed by the author
	Host string `json:"host,omitempty"`
	// Key keeps replies from reaching another key that has taken over the node's ID.
	Key          curve.Key `json:"key,omitzero"`
	IsPersistent bool      `json:"lasting,omitempty"`
}

// Compare sorts participants by address.
func (p Participant) Compare(other Participant) int {
	return cmp.Or(p.Node.Compare(other.Node), cmp.Compare(p.Guest, other.Guest))
}

// PartyID returns the ID of the private conversation of these participants.
func PartyID(all []Participant) string {
	var texts []string
	for _, p := range all {
		texts = append(texts, string(p.Node[:]), p.Guest, string(p.Key[:]))
	}
	return HashOf(texts).String()
}

// FindParticipant returns the participant with an address.
func FindParticipant(all []Participant, a Address) (Participant, bool) {
	i := slices.IndexFunc(all, func(p Participant) bool { return p.Address == a })
	if i < 0 {
		return Participant{}, false
	}
	return all[i], true
}

// IsValidParty reports whether a list of participants is absent, or is well-formed and fits a whisper.
func IsValidParty(all []Participant, r *Record) bool {
	for i, p := range all {
		isSorted := i == 0 || all[i-1].Compare(p) < 0
		if !isSorted || p.Node.IsZero() || !isGuestID(p.Guest) || max(len(p.Name), len(p.Host)) > MaxNameBytes {
			return false
		}
	}
	_, hasAuthor := FindParticipant(all, r.From)
	_, hasReceiver := FindParticipant(all, r.To)
	isComplete := hasAuthor && hasReceiver && len(all) > 2 && len(all) <= MaxRecipients+1
	return all == nil || isComplete
}

// Only its author delivers a message, so a reply can reach a member before the message that it answers. Each copy
// of a reply therefore refers to the messages that precede it, and the receiver keeps the references that it
// cannot resolve.

// A Reference identifies the receiver's copy of an earlier message in a private conversation.
type Reference struct {
	ID   Digest  `json:"id"`
	From Address `json:"from"`
	Age  int64   `json:"age"` // milliseconds from its arrival at the author of the reply to that reply
}

// ConversationWith returns the ID of the conversation with one person. It includes their member name or else their
// key tag, so that another key that takes over their node's ID cannot continue it.
func ConversationWith(w Who) string {
	id := "@" + w.Node.String() + "/" + w.Guest + "/" + w.Member
	if w.Member == "" && w.KeyTag != "" {
		id += "@" + w.KeyTag
	}
	return id
}

// ConversationOfParty returns the ID of the conversation of the participants with a PartyID.
func ConversationOfParty(id string) string { return "&" + id }
