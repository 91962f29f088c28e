package talk

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// Search returns the last n messages in the seat's rooms and whispers that contain all the words in their
// text, author or file name, oldest first. It ignores case and accents. To get older ones, pass the first
// result as before, of which only Time, Order and ID count. Otherwise, pass a message without an ID.
//
// The chat continues while a search runs. Guests search one at a time, so that together they use at most
// one CPU, and each guest has only one place in that queue.
func (s *Seat) Search(words string, before Message, n int) (found []Message, hasOlder bool) {
	page := &resultPage{before: before, size: n}
	s.search(newQuery(words), page)
	return page.result()
}

func (s *Seat) search(q *query, page *resultPage) {
	c := s.chat
	if s.guest != "" {
		s.searching.Lock()
		defer s.searching.Unlock()
		c.guestSearching.Lock()
		defer c.guestSearching.Unlock()
	}
	for _, entries := range s.searchable() {
		for _, e := range slices.Backward(entries) {
			if c.ctx.Err() != nil {
				return
			}
			// This is safe without mu, because neither the record nor the time of an entry changes.
			if page.mayInclude(e.ShownTime()) && q.matches(&e.Record) {
				page.add(s.appendIfShown(nil, e)...)
			}
		}
	}
}

// A resultPage collects the latest results of a search that precede a message. The order of a room is not quite
// that of its times, so a search cannot stop early. It skips the text of what is too old for the page instead.
type resultPage struct {
	before   Message
	size     int
	found    []Message
	hasOlder bool // found has been trimmed, and starts with the oldest message that was kept
}

// compareResults has the precision of the times that a browser gets.
func compareResults(a, b Message) int {
	return cmp.Or(cmp.Compare(a.Time.UnixMilli(), b.Time.UnixMilli()), a.Compare(b))
}

func (p *resultPage) mayInclude(t time.Time) bool {
	isTooNew := p.before.ID != "" && t.UnixMilli() > p.before.Time.UnixMilli()
	isTooOld := p.hasOlder && t.UnixMilli() < p.found[0].Time.UnixMilli()
	return !isTooNew && !isTooOld
}

func (p *resultPage) add(matches ...Message) {
	for _, m := range matches {
		if p.before.ID == "" || compareResults(m, p.before) < 0 {
			p.found = append(p.found, m)
		}
	}
	if len(p.found) > 2*p.size {
		p.result()
	}
}

// result sorts and trims the page. Its size must be positive.
func (p *resultPage) result() (found []Message, hasOlder bool) {
	slices.SortFunc(p.found, compareResults)
	if extra := len(p.found) - p.size; extra > 0 {
		p.found = slices.Delete(p.found, 0, extra)
		p.hasOlder = true
	}
	return p.found, p.hasOlder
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
