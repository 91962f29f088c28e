package talk

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/talk/model"
)

// clockTolerance is how far an author's timestamp may differ from the local clock and still be shown. As a
// result, chats with accurate clocks show identical times.
const clockTolerance = 2 * time.Minute

// room returns a room, and creates it if necessary. The caller must hold mu.
func (c *Chat) room(name string) *room {
	if c.rooms[name] == nil {
		c.rooms[name] = newRoom()
		c.rooms[name].peerTime = c.archive.timeOf(name)
	}
	return c.rooms[name]
}

// newEntry returns an unread entry for a record that was written age ago. The caller must hold mu.
func (c *Chat) newEntry(r record, age time.Duration) *entry {
	now := c.now()
	e := &entry{ID: r.ID(), Record: r, LocalTime: now.Add(-age).UnixMilli(), Unread: true}
	if r.Room == Whispers {
		e.SortKey = c.room(Whispers).nextOrder(now)
	} else {
		e.SortKey = c.room(r.Room).sortKey(r.Order, e.LocalTime, now)
	}
	return e
}

// addEntry adds a new entry to its room, enforces the limits, and reports whether the entry was kept. The
// caller must hold mu.
func (c *Chat) addEntry(e *entry) bool {
	if c.archive.byID[e.archiveID()] != nil {
		return false
	}
	if e.Outgoing {
		c.lastSerial++
		e.serial = c.lastSerial
	}
	r := c.room(e.Room)
	r.put(e)
	c.warnOfQuota(e)
	wasOverfull := r.isOverfull()
	dropped := r.trim(e)
	for _, old := range dropped {
		if old != e {
			c.forget(old)
		}
	}
	dropped = c.rescueNotes(dropped)
	switch {
	case len(dropped) == 0:
	case wasOverfull:
		c.noticeOnce("full "+e.Room, "The history of %s is full. A new message is stored only if it can replace an older one by the same author.", roomTitle(e.Room))
	case e.FromAuthor:
		c.noticeOnce("flood "+e.Room+e.QuotaKey(), "%s has reached the per-person history limit in %s, so their oldest messages are being deleted.",
			QuoteName(e.Name), roomTitle(e.Room))
	}
	c.store(e)
	return c.holds(e)
}

// rescueNotes archives the notes among entries that a room's limits have dropped, because notes have their own
// limit. It returns the other entries. The caller must hold mu.
func (c *Chat) rescueNotes(dropped []*entry) (lost []*entry) {
	for _, e := range dropped {
		if !e.IsNote() || !e.Outgoing {
			e.leaveSegment()
			lost = append(lost, e)
			continue
		}
		c.archive.add([]*entry{e})
		c.enforce(&c.archive.notes, 0)
		c.saveDue.raise()
	}
	return lost
}

func roomTitle(name string) string {
	if name == Whispers {
		return "whispers"
	}
	return name
}

// store schedules a new or changed entry to be written to the history file. The caller must hold mu.
func (c *Chat) store(e *entry) {
	if e.isShared() && c.room(e.Room).byID[e.ID] == e {
		c.appendJournal(journalRecord{Entry: e.forJournal()})
	}
}

// forget records in the history file that an entry was dropped. The caller must hold mu.
func (c *Chat) forget(e *entry) {
	if e.isShared() {
		c.appendJournal(journalRecord{Room: e.Room, Drop: e.ID})
	}
}

// sees reports whether the seat may see an entry. The caller must hold mu.
func (s *Seat) sees(e *entry) bool {
	if e.IsDeletion() {
		return false
	}
	if e.Room != Whispers {
		return slices.Contains(s.chat.joined, e.Room) && (!e.isArchived || s.seesArchive(e.Room))
	}
	isReceiver := e.Incoming && e.To.Guest == s.guest
	isAuthor := s.wrote(e) && e.To == e.firstRecipient()
	return isReceiver || isAuthor
}

func (s *Seat) wrote(e *entry) bool { return e.Outgoing && e.From.Guest == s.guest }

// shownTime returns the author's timestamp if it is plausible, and otherwise the local one.
func (e *entry) shownTime() time.Time {
	claimed := time.UnixMilli(e.Time)
	own := time.UnixMilli(e.LocalTime)
	late := own.Sub(claimed)
	mayHaveWaited := e.Room == Whispers && late > 0 && late < retention
	if late.Abs() < clockTolerance || mayHaveWaited {
		return claimed
	}
	return own
}

// view returns an entry as the seat sees it. The caller must hold mu.
func (s *Seat) view(e *entry) Message {
	m := Message{
		ID: e.shownID().String(), Room: e.Room, Order: e.SortKey, Time: e.shownTime(),
		From: s.chat.forDisplay(Who{Address: e.From, Name: e.Name, Host: e.Host, Member: e.Member}),
		Text: e.Text, File: e.File,
		Own: s.wrote(e), PassedOn: !e.FromAuthor, Plain: e.Plain || e.Occurrence > 0,
	}
	m.FromDevice = e.IsFromDevice()
	m.Unreceived = e.Unreceived && m.Own && !e.isArchived
	m.Batch = e.Batch()
	if m.Batch != (Batch{}) {
		m.Text = ""
	}
	m.Unread = e.Unread && s.guest == "" && !m.Own
	if e.Room == Whispers {
		m.To = s.chat.forDisplay(e.Receiver)
	}
	if m.Own && !e.IsNote() {
		m.State = e.shownState()
		m.Reason = e.Reason
	}
	if e.Unreceived && m.Own && e.isArchived { // it is no longer offered to anybody
		m.State = Failed
		m.Reason = "not received by anybody"
	}
	if e.With != nil {
		m.Party = s.viewParty(e.With)
		m.Missing = s.chat.missingAuthor(e)
		if m.Own {
			m.State, m.Reason = s.chat.combinedState(e)
		}
	}
	m.CanDelete = e.Outgoing && s.checkDeletable(e) == nil
	return m
}

// newest returns the last n entries that the seat sees and that match, oldest first. A negative n means
// all, and a nil matches accepts everything. The caller must hold mu.
func (s *Seat) newest(entries []*entry, n int, matches func(*entry) bool) []Message {
	var found []Message
	for _, e := range slices.Backward(entries) {
		if len(found) == n {
			break
		}
		if !s.sees(e) || !s.chat.room(e.Room).plain.isShown(e) {
			continue
		}
		if matches == nil || matches(e) {
			found = append(found, s.view(e))
		}
	}
	slices.Reverse(found)
	return found
}

// Messages returns the last n messages of a room or of Whispers, oldest first, or all of them if n is
// negative.
func (s *Seat) Messages(room string, n int) []Message { return s.Before(room, model.MaxOrder+1, n) }

// Before is like Messages, but returns only messages whose Order is less than order. It may return more
// than n, because it never splits messages with equal Order across pages.
func (s *Seat) Before(room string, order int64, n int) []Message {
	c := s.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	found := s.newestBetween(room, 0, order, n)
	if n <= 0 || len(found) < n {
		return found
	}
	return s.newestBetween(room, found[len(found)-n].Order, order, -1)
}

// newestBetween is like newest for a range of orders in a room. It returns up to n archived and n recent messages.
func (s *Seat) newestBetween(room string, from, to int64, n int) []Message {
	archived, recent := s.chat.between(room, from, to)
	found := s.newest(recent, n, nil)
	isComplete := len(found) == n && n > 0 && len(archived) > 0 && archived[len(archived)-1].SortKey < found[0].Order
	if isComplete || len(archived) == 0 || !s.seesArchive(room) {
		return found
	}
	found = append(s.newest(archived, n, nil), found...)
	slices.SortStableFunc(found, func(a, b Message) int { return cmp.Compare(a.Order, b.Order) })
	return found
}

// Around returns the messages of a room that are nearest to an Order, oldest first: at least n below it and n
// others, as far as there are that many. hasOlder and hasNewer report whether the room may have further ones.
func (s *Seat) Around(room string, order int64, n int) (found []Message, hasOlder, hasNewer bool) {
	older := s.Before(room, order, n)
	c := s.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	end := int64(model.MaxOrder + 1)
	archived, recent := c.between(room, order, end)
	for _, entries := range [][]*entry{archived, recent} {
		shown := 0
		for _, e := range entries {
			if s.sees(e) && c.room(room).plain.isShown(e) {
				shown++
			}
			if shown > n {
				end = min(end, e.SortKey+1)
				break
			}
		}
	}
	return append(older, s.newestBetween(room, order, end, -1)...), len(older) >= n, end <= model.MaxOrder
}

// firstFrom returns the index of the first entry whose SortKey is at least key.
func (r *room) firstFrom(key int64) int { return firstFrom(r.entries, key) }

func firstFrom(entries []*entry, key int64) int {
	i, _ := slices.BinarySearchFunc(entries, key, func(e *entry, key int64) int { return cmp.Compare(e.SortKey, key) })
	return i
}

// Message returns the message with the given ID, if the seat may see it.
func (s *Seat) Message(id string) (Message, bool) {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	if e := s.entry(id); e != nil {
		return s.view(e), true
	}
	return Message{}, false
}

// entry returns the entry that the seat sees under a Message.ID, or nil. The caller must hold mu.
func (s *Seat) entry(id string) *entry {
	var want digest
	if want.UnmarshalText([]byte(id)) != nil {
		return nil
	}
	for _, r := range s.chat.rooms {
		if e := r.shown(want); e != nil && s.sees(e) {
			return e
		}
	}
	if e := s.chat.archive.byID[want]; e != nil && s.sees(e) {
		return e
	}
	for e := range s.chat.allWhispers() {
		if e.With != nil && e.FirstID == want && s.sees(e) {
			return e
		}
	}
	return nil
}

// isUnread reports whether an entry counts as unread for the host. The caller must hold mu.
func (c *Chat) isUnread(e *entry) bool {
	return e.Unread && c.host.sees(e) && !c.host.wrote(e) && c.room(e.Room).plain.isShown(e)
}

// Unread returns the number of messages in a room or in Whispers that the host has not read.
func (c *Chat) Unread(room string) (count int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.room(room).entries {
		if c.isUnread(e) {
			count++
		}
	}
	return count
}

// MarkRead records that the host has read all messages in a room or in Whispers.
func (c *Chat) MarkRead(room string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.room(room).markRead() {
		c.appendJournal(journalRecord{Room: room, Read: true})
		c.host.emit(Event{Kind: Read, Room: room})
	}
}

func (r *room) markRead() (changed bool) {
	for _, e := range r.entries {
		changed = changed || e.Unread
		e.Unread = false
	}
	return changed
}
