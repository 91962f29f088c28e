package history

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// matchWindow is how long after its record a plain shout may arrive and still be matched with it.
const matchWindow = time.Minute

// A plainIndex indexes a room's records of plain text from other programs. Several chats may record the
// same shout. All of these duplicates are kept, so that every chat has the same history, but only the
// first is shown.
type plainIndex struct {
	duplicates map[model.Digest][]*Entry // by ShownID, sorted
	latest     map[model.Digest]*Entry   // by TextID: the entry with the highest Occurrence
	// expected contains, by TextID, records from other chats whose shouts have not arrived here yet.
	expected map[model.Digest][]*Entry
}

func newPlainIndex() plainIndex {
	return plainIndex{duplicates: map[model.Digest][]*Entry{}, latest: map[model.Digest]*Entry{}, expected: map[model.Digest][]*Entry{}}
}

func (h plainIndex) add(e *Entry) {
	if e.Occurrence == 0 {
		return
	}
	id := e.ShownID()
	h.duplicates[id] = append(h.duplicates[id], e)
	slices.SortFunc(h.duplicates[id], (*Entry).Compare)
	if latest := h.latest[e.TextID()]; latest == nil || latest.Occurrence <= e.Occurrence {
		h.latest[e.TextID()] = e
	}
}

func (h plainIndex) remove(e *Entry) {
	if e.Occurrence == 0 {
		return
	}
	left := unlist(h.duplicates, e.ShownID(), e)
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
func (h plainIndex) expect(e *Entry) {
	if text := e.TextID(); h.latest[text] != nil && len(h.expected[text]) < PerPerson {
		h.expected[text] = append(h.expected[text], e)
	}
}

// arrived removes and returns the oldest record that still expects a text, or nil.
func (h plainIndex) arrived(text model.Digest, now time.Time) *Entry {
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
func (h plainIndex) isShown(e *Entry) bool {
	return e.Occurrence == 0 || e.isArchived || h.duplicates[e.ShownID()][0] == e
}

// Shown returns the entry that seats know by an ID, or nil.
func (r *Room) Shown(id model.Digest) *Entry {
	if duplicates := r.plain.duplicates[id]; len(duplicates) > 0 {
		return duplicates[0]
	}
	return r.byID[id]
}

// ExpectShout notes that the shout of a record is still to arrive, so that it is not shown twice.
func (r *Room) ExpectShout(e *Entry) { r.plain.expect(e) }

// MatchShout returns the entry that has expected a shout. If there is none, it returns nil and the Occurrence for
// a new record of the shout.
func (r *Room) MatchShout(shout *model.Record, now time.Time) (expected *Entry, occurrence int64) {
	text := shout.TextID()
	if e := r.plain.arrived(text, now); e != nil {
		return e, 0
	}
	if latest := r.plain.latest[text]; latest != nil {
		return nil, min(latest.Occurrence+1, model.MaxOrder)
	}
	return nil, 1
}
