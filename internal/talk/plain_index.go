package talk

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/talk/model"
)

// matchWindow is how long after its record a plain shout may arrive and still be matched with it.
const matchWindow = time.Minute

// A plainIndex indexes a room's records of plain text from other programs. Several chats may record the
// same shout. All of these duplicates are kept, so that every chat has the same history, but only the
// first is shown.
type plainIndex struct {
	duplicates map[digest][]*entry // by shownID, sorted
	latest     map[digest]*entry   // by TextID: the entry with the highest Occurrence
	// expected contains, by TextID, records from other chats whose shouts have not arrived here yet.
	expected map[digest][]*entry
}

func newPlainIndex() plainIndex {
	return plainIndex{duplicates: map[digest][]*entry{}, latest: map[digest]*entry{}, expected: map[digest][]*entry{}}
}

// shownID returns the ID that seats see. Duplicate records of one shout share it, as do the
// copies of one whisper.
func (e *entry) shownID() digest {
	switch {
	case e.Occurrence == 0:
		return cmp.Or(e.FirstID, e.ID)
	case e.isArchived:
		return e.archiveID()
	}
	text := e.TextID()
	return model.HashOf([]string{string(text[:])}, e.Occurrence)
}

func (h plainIndex) add(e *entry) {
	if e.Occurrence == 0 {
		return
	}
	id := e.shownID()
	h.duplicates[id] = append(h.duplicates[id], e)
	slices.SortFunc(h.duplicates[id], (*entry).compare)
	if latest := h.latest[e.TextID()]; latest == nil || latest.Occurrence <= e.Occurrence {
		h.latest[e.TextID()] = e
	}
}

func (h plainIndex) remove(e *entry) {
	if e.Occurrence == 0 {
		return
	}
	id := e.shownID()
	left := slices.DeleteFunc(h.duplicates[id], func(other *entry) bool { return other == e })
	h.duplicates[id] = left
	if len(left) == 0 {
		delete(h.duplicates, id)
	}
	switch {
	case h.latest[e.TextID()] != e:
	case len(left) > 0:
		h.latest[e.TextID()] = left[0]
	default:
		delete(h.latest, e.TextID())
		delete(h.expected, e.TextID())
	}
}

// expect notes that the shout of a record is still to arrive, so that it is not shown twice.
func (h plainIndex) expect(e *entry) {
	if text := e.TextID(); h.latest[text] != nil && len(h.expected[text]) < PerPerson {
		h.expected[text] = append(h.expected[text], e)
	}
}

// arrived removes and returns the oldest record that still expects a text, or nil.
func (h plainIndex) arrived(text digest, now time.Time) *entry {
	for i, e := range h.expected[text] {
		if now.UnixMilli()-e.LocalTime < matchWindow.Milliseconds() {
			h.expected[text] = h.expected[text][i+1:]
			return e
		}
	}
	delete(h.expected, text)
	return nil
}

// isShown reports whether e is the first among its duplicates.
func (h plainIndex) isShown(e *entry) bool {
	return e.Occurrence == 0 || e.isArchived || h.duplicates[e.shownID()][0] == e
}

// shown returns the entry that seats know by an ID, or nil.
func (r *room) shown(id digest) *entry {
	if duplicates := r.plain.duplicates[id]; len(duplicates) > 0 {
		return duplicates[0]
	}
	return r.byID[id]
}
