package talk

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/talk/model"
)

// Limits of a room's history. Each author has a quota, so a flood displaces only the flooder's messages.
const (
	Days      = 30     // how long chats exchange a message
	PerPerson = 10_000 // messages per author

	retention       = Days * 24 * time.Hour
	maxPersonBytes  = 16 << 20
	maxRoomMessages = 50_000
	maxRoomBytes    = 64 << 20
	// maxVerified limits the earlier signatures that one new message makes a chat verify.
	maxVerified = 128
)

// An entry is a record together with what this chat knows about it. It is stored in the history file.
type entry struct {
	ID           digest `json:"id"`
	model.Record `json:"record"`
	LocalTime    int64  `json:"at"`               // when it was written, in Unix milliseconds by the local clock
	SortKey      int64  `json:"place"`            // see room.sortKey; the time of arrival for a whisper
	FromAuthor   bool   `json:"direct,omitempty"` // it was received from its author, not only relayed
	Member       string `json:"member,omitempty"` // the author's authenticated name at that time
	Unread       bool   `json:"unread,omitempty"`
	Plain        bool   `json:"plain,omitempty"`
	// A local seat is the author (Outgoing) or the receiver (Incoming). A whisper between two local
	// seats is both.
	Outgoing bool `json:"outgoing,omitempty"`
	Incoming bool `json:"incoming,omitempty"`
	// Deletable means that a local seat wrote it with a release that supports deletion.
	Deletable bool `json:"deletable,omitempty"`
	// Matched means that this chat has seen the message of a deletion, and that the same key signed both.
	Matched bool `json:"matched,omitempty"`
	// Unreceived means that the host wrote it to a room, and that nobody else has it yet.
	Unreceived bool `json:"unreceived,omitempty"`

	// These fields are only used for whispers.
	Receiver Who    `json:"receiver,omitzero"`
	State    State  `json:"state,omitempty"`
	Reason   string `json:"reason,omitempty"`
	Letter   string `json:"letter,omitempty"` // the key of the letter that carries it
	// OwesReceipt means that the sender was told Held, and has not been told the final state yet.
	OwesReceipt bool `json:"owes_receipt,omitempty"`
	// In a private conversation, With lists the participants, and FirstID is the ID that seats see.
	With    []participant `json:"with,omitempty"`
	FirstID digest        `json:"first,omitzero"`
	// After lists the messages that an outgoing copy follows, or those that an incoming one still lacks.
	After []reference `json:"after,omitempty"`
	fileDelivery

	serial      int       // orders what local seats have written in this run, whatever the clock says
	segment     *segment  // the file of the archive that stores it, if any
	isArchived  bool      // it has moved from its room to the archive
	unannounced bool      // a sync has fetched it, but has not emitted it to the host yet
	provisional bool      // it is a draft
	fetchedBy   []Address // who has fetched the host's attachment in this run
}

func (e *entry) compare(other *entry) int {
	return cmp.Or(cmp.Compare(e.SortKey, other.SortKey), bytes.Compare(e.ID[:], other.ID[:]))
}

// size estimates the memory of the entry, in bytes.
func (e *entry) size() int {
	const perParticipant = 100
	size := e.Record.Size() // without After, which changes and is shorter than With
	for _, p := range e.With {
		size += perParticipant + len(p.Name) + len(p.Host)
	}
	return size
}

// isShared reports whether the entry is part of the history that chats store and exchange.
func (e *entry) isShared() bool { return !e.Ephemeral && !e.provisional }

// sortedEntries is a sorted list of entries with their total size.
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
		// Dropping the oldest is the common case, and must not copy the whole list.
		r.entries[0] = nil
		r.entries = r.entries[1:]
	} else {
		r.entries = slices.Delete(r.entries, i, i+1)
	}
	r.bytes -= e.size()
}

// A quota contains one author's entries in a room.
type quota struct {
	sortedEntries
	unverified map[*entry]bool // their signatures have not been checked
}

// A room holds the messages of one room, or all whispers.
type room struct {
	sortedEntries
	byID     map[digest]*entry
	byFile   map[string]*sortedEntries // the attachments, by digest
	quotas   map[string]*quota
	plain    plainIndex
	peerTime timeSample // the time of the room, as reported by a peer
}

func newRoom() *room {
	return &room{byID: map[digest]*entry{}, byFile: map[string]*sortedEntries{}, quotas: map[string]*quota{}, plain: newPlainIndex()}
}

// put adds a new entry without enforcing the limits.
func (r *room) put(e *entry) {
	r.insert(e)
	r.byID[e.ID] = e
	key := e.QuotaKey()
	if r.quotas[key] == nil {
		r.quotas[key] = &quota{unverified: map[*entry]bool{}}
	}
	r.quotas[key].insert(e)
	if len(e.Signer) > 0 && !e.Outgoing && !e.IsDeletion() {
		r.quotas[key].unverified[e] = true
	}
	if sum := e.File.SHA256; sum != "" {
		if r.byFile[sum] == nil {
			r.byFile[sum] = new(sortedEntries)
		}
		r.byFile[sum].insert(e)
	}
	r.plain.add(e)
}

func (r *room) drop(e *entry) {
	r.remove(e)
	delete(r.byID, e.ID)
	key := e.QuotaKey()
	r.quotas[key].remove(e)
	delete(r.quotas[key].unverified, e)
	if len(r.quotas[key].entries) == 0 {
		delete(r.quotas, key)
	}
	if same := r.byFile[e.File.SHA256]; same != nil {
		same.remove(e)
		if len(same.entries) == 0 {
			delete(r.byFile, e.File.SHA256)
		}
	}
	r.plain.remove(e)
}

func (r *room) isOverfull() bool { return len(r.entries) > maxRoomMessages || r.bytes > maxRoomBytes }

// trim enforces the limits after put(e), and returns the dropped entries. It drops only from e's quota:
// first the forgeries that it finds, then the oldest entries, which may include e. A forged e evicts nothing.
func (r *room) trim(e *entry) (dropped []*entry) {
	q := r.quotas[e.QuotaKey()]
	isOver := func() bool { return len(q.entries) > PerPerson || q.bytes > maxPersonBytes || r.isOverfull() }
	if !isOver() {
		return nil
	}
	// Signatures matter only here. Checking each on arrival would triple the time of a first sync.
	verify := func(other *entry) {
		delete(q.unverified, other)
		if !ed25519.Verify(other.Signer, other.ID[:], other.Signature) {
			dropped = append(dropped, other)
			r.drop(other)
		}
	}
	if q.unverified[e] {
		verify(e)
	}
	verified := 0
	for other := range q.unverified { // in any order
		if verified == maxVerified {
			break
		}
		verify(other)
		verified++
	}
	if len(q.unverified) == 0 {
		q.unverified = map[*entry]bool{} // a map that was large stays slow to iterate
	}
	for isOver() && r.byID[e.ID] != nil {
		oldest := q.entries[0]
		dropped = append(dropped, oldest)
		r.drop(oldest)
	}
	return dropped
}
