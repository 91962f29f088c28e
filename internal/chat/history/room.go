package history

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// Limits of a room's history. Each author has a quota, so a flood displaces only the flooder's messages.
const (
	PerPerson = 10_000 // messages per author, and as many deletions

	maxPersonBytes  = 16 << 20
	MaxRoomMessages = 50_000
	MaxRoomBytes    = 64 << 20
	// maxVerified limits the earlier signatures that one new message makes a chat verify.
	maxVerified = 128
)

// sortedEntries is a sorted list of entries with their total size.
type sortedEntries struct {
	entries []*Entry
	bytes   int
}

func (r *sortedEntries) insert(e *Entry) {
	i, _ := slices.BinarySearchFunc(r.entries, e, (*Entry).Compare)
	r.entries = slices.Insert(r.entries, i, e)
	r.bytes += e.Size()
}

func (r *sortedEntries) remove(e *Entry) {
	i, _ := slices.BinarySearchFunc(r.entries, e, (*Entry).Compare)
	if i == 0 {
		// Dropping the oldest is the common case, and must not copy the whole list.
		r.entries[0] = nil
		r.entries = r.entries[1:]
	} else {
		r.entries = slices.Delete(r.entries, i, i+1)
	}
	r.bytes -= e.Size()
}

// unlist removes e from the list under key, deletes the list if it is empty, and returns what is left of it.
func unlist[K comparable](lists map[K][]*Entry, key K, e *Entry) []*Entry {
	lists[key] = slices.DeleteFunc(lists[key], func(other *Entry) bool { return other == e })
	if len(lists[key]) == 0 {
		delete(lists, key)
	}
	return lists[key]
}

// A quota contains one author's entries in a room.
type quota struct {
	sortedEntries
	unverified map[*Entry]bool // their signatures have not been checked
}

// A Room holds the messages of one room, or all whispers.
type Room struct {
	sortedEntries
	byID      map[model.Digest]*Entry
	byFile    map[string]*sortedEntries // the attachments, by digest
	quotas    map[string]*quota
	plain     plainIndex
	threads   threadIndex
	peerTime  timeSample // the time of the room, as reported by a peer
	lastTaken int64      // see TakeOrder
}

func newRoom() *Room {
	return &Room{
		byID: map[model.Digest]*Entry{}, byFile: map[string]*sortedEntries{}, quotas: map[string]*quota{}, plain: newPlainIndex(),
		threads: newThreadIndex(),
	}
}

// Entries returns the recent history, sorted. The caller must not modify the slice, or use it after the room has
// changed.
func (r *Room) Entries() []*Entry { return r.entries }

// Get returns the recent entry with an ID, or nil.
func (r *Room) Get(id model.Digest) *Entry { return r.byID[id] }

// put adds a new entry without enforcing the limits.
func (r *Room) put(e *Entry) {
	r.insert(e)
	r.byID[e.ID] = e
	key := e.QuotaKey()
	if r.quotas[key] == nil {
		r.quotas[key] = &quota{unverified: map[*Entry]bool{}}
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
	r.threads.add(e)
}

func (r *Room) drop(e *Entry) {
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
	r.threads.remove(e)
}

func (r *Room) isOverfull() bool { return len(r.entries) > MaxRoomMessages || r.bytes > MaxRoomBytes }

// trim enforces the limits after put(e), and returns the dropped entries. It drops only from e's quota:
// first the forgeries that it finds, then the oldest entries, which may include e. A forged e evicts nothing.
func (r *Room) trim(e *Entry) (dropped []*Entry) {
	q := r.quotas[e.QuotaKey()]
	isOver := func() bool { return len(q.entries) > PerPerson || q.bytes > maxPersonBytes || r.isOverfull() }
	if !isOver() {
		return nil
	}
	// Signatures matter only here. Checking each on arrival would triple the time of a first sync.
	verify := func(other *Entry) {
		delete(q.unverified, other)
		if !other.HasValidSignature() {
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
		q.unverified = map[*Entry]bool{} // a map that was large stays slow to iterate
	}
	for isOver() && r.byID[e.ID] != nil {
		oldest := q.entries[0]
		dropped = append(dropped, oldest)
		r.drop(oldest)
	}
	return dropped
}

// firstFrom returns the index of the first entry whose SortKey is at least key.
func (r *Room) firstFrom(key int64) int { return firstFrom(r.entries, key) }

func firstFrom(entries []*Entry, key int64) int {
	i, _ := slices.BinarySearchFunc(entries, key, func(e *Entry, key int64) int { return cmp.Compare(e.SortKey, key) })
	return i
}

// DeletionOf returns the entry that has deleted a message, or nil.
func (r *Room) DeletionOf(message *model.Record) *Entry {
	return r.byID[model.DeletionID(message.Signer, message.ID())]
}

// Days returns a digest of the shared entries of each day.
func (r *Room) Days() map[int64]model.Digest {
	sums := map[int64]model.Digest{}
	for i := 0; i < len(r.entries); {
		day := r.entries[i].SortKey / DayLength
		if entries := r.ServedOfDay(day); len(entries) > 0 {
			hash := sha256.New()
			for _, e := range entries {
				hash.Write(e.ID[:])
			}
			sums[day] = model.Digest(hash.Sum(nil))
		}
		i = r.firstFrom((day + 1) * DayLength)
	}
	return sums
}

// ServedOfDay is like OfDay without the Withheld entries.
func (r *Room) ServedOfDay(day int64) []*Entry {
	return slices.DeleteFunc(r.OfDay(day), func(e *Entry) bool { return e.Withheld })
}

// OfDay returns the shared entries of a day, in a new slice.
func (r *Room) OfDay(day int64) []*Entry {
	entries := slices.Clone(r.entries[r.firstFrom(day*DayLength):r.firstFrom((day+1)*DayLength)])
	return slices.DeleteFunc(entries, func(e *Entry) bool { return !e.IsShared() })
}
