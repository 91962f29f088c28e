package talk

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"slices"
	"time"
)

// Limits of the history of a room. A flood uses up only the share of its author.
const (
	Days      = 30     // for which messages stay
	PerPerson = 10_000 // messages of one person

	retention   = Days * 24 * time.Hour
	maxPersonBytes = 16 << 20
	maxRoomMessages   = 50_000
	maxRoomBytes   = 64 << 20
)

// An entry is a record, and what this chat knows about it. It is a line of the history file.
type entry struct {
	ID     digest `json:"id"`
	record `json:"record"`
	LocalTime     int64  `json:"at"`               // Unix milliseconds when it was said, by this chat's clock
	SortKey  int64  `json:"place"`            // sorts it: Order in a room, the arrival for a whisper
	FromAuthor bool   `json:"direct,omitempty"` // it has come from its author
	Member string `json:"member,omitempty"` // the name that its author has proved then
	Unread bool   `json:"unread,omitempty"`
	Plain  bool   `json:"plain,omitempty"`
	// A seat of this chat has written it, or is its receiver. A whisper to an own guest has both.
	Outgoing bool `json:"outgoing,omitempty"`
	Incoming bool `json:"incoming,omitempty"`

	Receiver Who    `json:"receiver,omitzero"`
	State    State  `json:"state,omitempty"`
	Reason   string `json:"reason,omitempty"`
	Letter   string `json:"letter,omitempty"` // the key of the letter that carries it
	// OwesReceipt means that the sender has last heard that this chat holds the whisper.
	OwesReceipt bool `json:"owes_receipt,omitempty"`

	unannounced bool      // it was fetched, and the host has not been given it yet
	provisional bool      // this chat has heard the plain text, and no chat has written it down yet
	fetchedBy      []Address // who has fetched the host's attachment in this run
}

func (e *entry) compare(other *entry) int {
	return cmp.Or(cmp.Compare(e.SortKey, other.SortKey), bytes.Compare(e.ID[:], other.ID[:]))
}

// isShared reports whether the entry is part of the history that chats store and exchange.
func (e *entry) isShared() bool { return !e.Ephemeral && !e.provisional }

// A sortedEntries is a sorted list of entries.
type sortedEntries struct {
	entries []*entry
	bytes   int
}

func (r *sortedEntries) insert(e *entry) {
	i, _ := slices.BinarySearchFunc(r.entries, e, (*entry).compare)
	r.entries = slices.Insert(r.entries, i, e)
	r.bytes += e.size()
}

func (r *sortedEntries) remove(e *entry) {
	i, _ := slices.BinarySearchFunc(r.entries, e, (*entry).compare)
	if i == 0 {
		r.entries[0] = nil
		r.entries = r.entries[1:]
	} else {
		r.entries = slices.Delete(r.entries, i, i+1)
	}
	r.bytes -= e.size()
}

// A quota is the part of a room that one author uses.
type quota struct {
	sortedEntries
	unverified map[*entry]bool // their signatures have not been checked
}

// A room holds the messages of one room, or all whispers.
type room struct {
	sortedEntries
	byID   map[digest]*entry
	quotas map[string]*quota
	plain  plainIndex
	peerTime   timeSample // the time of the room, as another chat has told it
}

func newRoom() *room {
	return &room{byID: map[digest]*entry{}, quotas: map[string]*quota{}, plain: newPlainIndex()}
}

// put adds an entry that the room does not have, whatever the limits are.
func (r *room) put(e *entry) {
	r.insert(e)
	r.byID[e.ID] = e
	key := e.quotaKey()
	if r.quotas[key] == nil {
		r.quotas[key] = &quota{unverified: map[*entry]bool{}}
	}
	r.quotas[key].insert(e)
	if len(e.Signer) > 0 && !e.Outgoing {
		r.quotas[key].unverified[e] = true
	}
	r.plain.add(e)
}

func (r *room) drop(e *entry) {
	r.remove(e)
	delete(r.byID, e.ID)
	key := e.quotaKey()
	r.quotas[key].remove(e)
	delete(r.quotas[key].unverified, e)
	if len(r.quotas[key].entries) == 0 {
		delete(r.quotas, key)
	}
	r.plain.remove(e)
}

func (r *room) isOverfull() bool { return len(r.entries) > maxRoomMessages || r.bytes > maxRoomBytes }

// trim restores the limits after put(e), and returns what it has dropped. That is only ever the oldest
// of e's share, and may be e itself.
func (r *room) trim(e *entry) (dropped []*entry) {
	share := r.quotas[e.quotaKey()]
	isOver := func() bool { return len(share.entries) > PerPerson || share.bytes > maxPersonBytes || r.isOverfull() }
	if !isOver() {
		return nil
	}
	// Signatures matter only here. Checking each on arrival would triple the time of a first sync.
	for other := range share.unverified {
		if !ed25519.Verify(other.Signer, other.ID[:], other.Signature) {
			dropped = append(dropped, other)
			r.drop(other)
		}
	}
	share.unverified = map[*entry]bool{} // a map that was large stays slow to iterate
	for isOver() && r.byID[e.ID] != nil {
		oldest := share.entries[0]
		dropped = append(dropped, oldest)
		r.drop(oldest)
	}
	return dropped
}
