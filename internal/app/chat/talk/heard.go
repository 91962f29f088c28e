package talk

import (
	"slices"
	"time"
)

// expectTime is how long plain text may arrive after another chat has reported it.
const expectTime = time.Minute

// heardTexts indexes the plain text of other programs in a room. Several chats may have written down
// the same shout. Their records are twins: all stay, so that histories are equal, and the first is shown.
type heardTexts struct {
	twins  map[digest][]*entry // by shownID, sorted
	latest map[digest]*entry   // by textID: the one with the highest count
	// expected has, by textID, what other chats have reported and this one has yet to hear.
	expected map[digest][]*entry
}

func newHeardTexts() heardTexts {
	return heardTexts{twins: map[digest][]*entry{}, latest: map[digest]*entry{}, expected: map[digest][]*entry{}}
}

// textID is the same whenever one program says one text in one room.
func (r *record) textID() digest {
	return hashOf([]string{r.Room, string(r.From.Node[:]), r.Name, r.Text})
}

// shownID returns the ID that seats see, which twins share.
func (e *entry) shownID() digest {
	if e.Heard == 0 {
		return e.ID
	}
	text := e.textID()
	return hashOf([]string{string(text[:])}, e.Heard)
}

func (h heardTexts) add(e *entry) {
	if e.Heard == 0 {
		return
	}
	id := e.shownID()
	h.twins[id] = append(h.twins[id], e)
	slices.SortFunc(h.twins[id], (*entry).compare)
	if latest := h.latest[e.textID()]; latest == nil || latest.Heard <= e.Heard {
		h.latest[e.textID()] = e
	}
}

func (h heardTexts) remove(e *entry) {
	if e.Heard == 0 {
		return
	}
	id := e.shownID()
	left := slices.DeleteFunc(h.twins[id], func(twin *entry) bool { return twin == e })
	h.twins[id] = left
	if len(left) == 0 {
		delete(h.twins, id)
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
func (h heardTexts) expect(e *entry) {
	if text := e.textID(); h.latest[text] != nil && len(h.expected[text]) < PerPerson {
		h.expected[text] = append(h.expected[text], e)
	}
}

// arrived returns the record that has waited for a text, or nil.
func (h heardTexts) arrived(text digest, now time.Time) *entry {
	for i, e := range h.expected[text] {
		if now.UnixMilli()-e.At < expectTime.Milliseconds() {
			h.expected[text] = h.expected[text][i+1:]
			return e
		}
	}
	delete(h.expected, text)
	return nil
}

// isShown reports whether no twin comes before e.
func (h heardTexts) isShown(e *entry) bool { return e.Heard == 0 || h.twins[e.shownID()][0] == e }

// shown returns the entry that seats know by an ID, or nil.
func (r *room) shown(id digest) *entry {
	if twins := r.heard.twins[id]; len(twins) > 0 {
		return twins[0]
	}
	return r.byID[id]
}
