package talk

import (
	"cmp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// Search returns the last n messages in the seat's rooms and whispers that contain all the words in their
// text, author or file name, oldest first. It ignores case and accents.
//
// The chat continues while a search runs. Guests search one at a time, so that together they use at most
// one CPU, and each guest has only one place in that queue.
func (s *Seat) Search(words string, n int) []Message {
	c := s.chat
	if s.guest != "" {
		s.searching.Lock()
		defer s.searching.Unlock()
		c.guestSearching.Lock()
		defer c.guestSearching.Unlock()
	}
	q := newQuery(words)
	var found []Message
	for _, entries := range s.searchable() {
		limit := len(found) + n
		for _, e := range slices.Backward(entries) {
			if len(found) == limit || c.ctx.Err() != nil {
				break
			}
			if q.matches(&e.Record) { // safe without mu: a record never changes
				found = s.appendIfShown(found, e)
			}
		}
	}
	slices.Reverse(found) // keeps the order of a room among messages with the same time
	return latestOf(found, n)
}

// latestOf sorts messages by time, and returns the last n.
func latestOf(found []Message, n int) []Message {
	slices.SortStableFunc(found, func(a, b Message) int { return a.Time.Compare(b.Time) })
	return found[max(0, len(found)-n):]
}

// searchable returns copies of the lists of recent and of archived entries that the seat sees, for each room.
func (s *Seat) searchable() (rooms [][]*entry) {
	c := s.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range c.joined {
		rooms = append(rooms, slices.Clone(c.room(name).Entries()))
		if s.seesArchive(name) {
			rooms = append(rooms, slices.Clone(c.history.Archived(name)))
		}
	}
	for _, whispers := range [][]*entry{c.room(Whispers).Entries(), c.history.Archived(Whispers)} {
		rooms = append(rooms, slices.DeleteFunc(slices.Clone(whispers), func(e *entry) bool { return !s.sees(e) }))
	}
	return rooms
}

// appendIfShown appends an entry's message, unless it is a duplicate or was dropped during the search.
func (s *Seat) appendIfShown(found []Message, e *entry) []Message {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	if !s.sees(e) || !s.chat.history.Holds(e) || !s.chat.history.IsShown(e) {
		return found
	}
	return append(found, s.view(e))
}

// A query matches records against words.
type query struct{ words []string }

func newQuery(words string) *query {
	// A query of nothing but accents must not match every message.
	folded := cmp.Or(strings.TrimSpace(usertext.Fold(words)), words)
	return &query{words: strings.Fields(folded)}
}

func (q *query) matches(r *record) bool {
	text := usertext.Fold(r.Name + " " + r.File.Name + " " + r.Text)
	return !slices.ContainsFunc(q.words, func(word string) bool { return !strings.Contains(text, word) })
}
