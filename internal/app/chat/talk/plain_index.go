package talk

import (
	"slices"
	"time"
)

// expectTime is how long plain text may arrive after another chat has reported it.
const expectTime = time.Minute

// plainIndex indexes the plain text of other programs in a room. Several chats may have written down
// the same shout. Their records are twins: all stay, so that histories are equal, and the first is shown.
type plainIndex struct {
	duplicates  map[digest][]*entry // by shownID, sorted
	latest map[digest]*entry   // by textID: the one with the highest count
	// expected has, by textID, what other chats have reported and this one has yet to hear.
	expected map[digest][]*entry
}

func newPlainIndex() plainIndex {
	return plainIndex{duplicates: map[digest][]*entry{}, latest: map[digest]*entry{}, expected: map[digest][]*entry{}}
}

// textID is the same whenever one program says one text in one room.
func (r *record) textID() digest {
	return hashOf([]string{r.Room, string(r.From.Node[:]), r.Name, r.Text})
}

// shownID returns the ID that seats see, which twins share.
func (e *entry) shownID() digest {
	if e.Occurrence == 0 {
		return e.ID
	}
	text := e.textID()
	return hashOf([]string{string(text[:])}, e.Occurrence)
}

func (h plainIndex) add(e *entry) {
	if e.Occurrence == 0 {
		return
	}
	id := e.shownID()
	h.duplicates[id] = append(h.duplicates[id], e)
	slices.SortFunc(h.duplicates[id], (*entry).compare)
	if latest := h.latest[e.textID()]; latest == nil || latest.Occurrence <= e.Occurrence {
		h.latest[e.textID()] = e
	}
}

func (h plainIndex) remove(e *entry) {
	if e.Occurrence == 0 {
		return
	}
	id := e.shownID()
	left := slices.DeleteFunc(h.duplicates[id], func(twin *entry) bool { return twin == e })
	h.duplicates[id] = left
	if len(left) == 0 {
		delete(h.duplicates, id)
	}
	switch {
	case h.latest[e.textID()] != e:
	case len(left) > 0:
		h.latest[e.textID()] = left[0]
	default:
		delete(h.latest, e.textID())
		delete(h.expected, e.textID())
	}
}

// expect notes that the plain text of a record is on its way here.
func (h plainIndex) expect(e *entry) {
	if text := e.textID(); h.latest[text] != nil && len(h.expected[text]) < PerPerson {
		h.expected[text] = append(h.expected[text], e)
	}
}

// arrived returns the record that has waited for a text, or nil.
func (h plainIndex) arrived(text digest, now time.Time) *entry {
	for i, e := range h.expected[text] {
		if now.UnixMilli()-e.LocalTime < expectTime.Milliseconds() {
			h.expected[text] = h.expected[text][i+1:]
			return e
		}
	}
	delete(h.expected, text)
	return nil
}

// isShown reports whether no twin comes before e.
func (h plainIndex) isShown(e *entry) bool { return e.Occurrence == 0 || h.duplicates[e.shownID()][0] == e }

// shown returns the entry that seats know by an ID, or nil.
func (r *room) shown(id digest) *entry {
	if twins := r.plain.duplicates[id]; len(twins) > 0 {
		return twins[0]
	}
	return r.byID[id]
}
