package history

import (
	"iter"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// A Store contains all messages of a chat.
type Store struct {
	now     func() time.Time
	saveDue chan<- struct{}

	rooms      map[string]*Room // includes rooms that were left, and model.Whispers
	archive    *archive
	keep       keepSetting
	runClock   keepSetting // detects a clock that skips during this run; its Keep is not used
	files      *files      // nil if the messages are only in memory
	lastSerial int         // see Entry.serial
	effects    Effects     // those of the running call

	maxOldDeletions int // per room
}

// New returns an empty store that is only in memory until Load. now is the wall clock. saveDue gets a value,
// without blocking, when TakeChanges has something to return.
func New(now func() time.Time, saveDue chan<- struct{}) *Store {
	return &Store{
		now: now, saveDue: saveDue, rooms: map[string]*Room{}, archive: newArchive(), keep: defaultKeepSetting(),
		maxOldDeletions: retention.MaxOldDeletions, runClock: keepSetting{Trusted: now().UnixMilli()},
	}
}

// Room returns a room, and creates it if necessary.
func (h *Store) Room(name string) *Room {
	if h.rooms[name] == nil {
		h.rooms[name] = newRoom()
		h.rooms[name].peerTime = h.archive.timeOf(name)
	}
	return h.rooms[name]
}

// HasRoom reports whether a room has been used since it last expired completely.
func (h *Store) HasRoom(name string) bool { return h.rooms[name] != nil }

// NewEntry returns an unread entry for a record that was written age ago.
func (h *Store) NewEntry(r model.Record, age time.Duration) *Entry {
	now := h.now()
	e := &Entry{ID: r.ID(), Record: r, LocalTime: now.Add(-age).UnixMilli(), Unread: true}
	if r.Room == model.Whispers {
		e.SortKey = h.Room(model.Whispers).NextOrder(now)
	} else {
		e.SortKey = h.Room(r.Room).sortKey(r.Order, e.LocalTime, now)
	}
	return e
}

// Add adds a new entry to its room, enforces the limits, and reports whether the entry was kept.
func (h *Store) Add(e *Entry) (isKept bool, _ Effects) {
	if h.archive.byID[e.archiveID()] != nil {
		return false, Effects{}
	}
	if e.Outgoing {
		h.lastSerial++
		e.serial = h.lastSerial
	}
	r := h.Room(e.Room)
	r.put(e)
	h.warnOfQuota(e)
	wasOverfull := r.isOverfull()
	dropped := r.trim(e)
	for _, old := range dropped {
		if old != e {
			h.forget(old)
		}
	}
	dropped = h.rescueNotes(dropped)
	for _, old := range dropped {
		if old.Unopened { // its file would otherwise stay for an hour, outside any budget
			h.effects.Dropped = append(h.effects.Dropped, old)
		}
	}
	switch {
	case len(dropped) == 0:
	case wasOverfull:
		h.noticeOnce("full "+e.Room, "The history of %s is full. A new message is stored only if it can replace an older one by the same author.", roomTitle(e.Room))
	case e.FromAuthor:
		h.noticeOnce("flood "+e.Room+e.QuotaKey(), "%s has reached the per-person history limit in %s, so their oldest messages are being deleted.",
			model.QuoteName(e.Name), roomTitle(e.Room))
	}
	h.Update(e)
	return h.Holds(e), h.takeEffects()
}

// rescueNotes archives the notes among entries that a room's limits have dropped, because notes have their own
// limit. It returns the other entries.
func (h *Store) rescueNotes(dropped []*Entry) (lost []*Entry) {
	for _, e := range dropped {
		if !e.IsNote() || !e.Outgoing {
			e.leaveSegment()
			lost = append(lost, e)
			continue
		}
		h.archive.add([]*Entry{e})
		h.enforce(&h.archive.notes, 0)
		clock.Wake(h.saveDue)
	}
	return lost
}

func roomTitle(name string) string {
	if name == model.Whispers {
		return "whispers"
	}
	return name
}

// Update schedules a new or changed entry to be written to the history file, or to the archive.
func (h *Store) Update(e *Entry) {
	if e.isArchived && e.segment != nil {
		e.segment.isDirty = true
		clock.Wake(h.saveDue)
	}
	if e.IsShared() && h.Room(e.Room).byID[e.ID] == e {
		h.appendJournal(journalRecord{Entry: e.forJournal()})
	}
}

// forget records in the history file that an entry was dropped.
func (h *Store) forget(e *Entry) {
	if e.IsShared() {
		h.appendJournal(journalRecord{Room: e.Room, Drop: e.ID})
	}
}

// lookUp returns the recent or archived entry of a room with an ID, or nil.
func (h *Store) lookUp(room string, id model.Digest) *Entry {
	if e := h.archive.byID[id]; e != nil && e.Room == room {
		return e
	}
	return h.Room(room).byID[id]
}

// Holds reports whether an entry is still part of the recent history or of the archive.
func (h *Store) Holds(e *Entry) bool {
	if e.isArchived {
		return h.archive.byID[e.archiveID()] == e
	}
	return h.Room(e.Room).byID[e.ID] == e
}

// Between returns the archived and the recent entries of a room whose SortKey is at least from and less than to.
// Each list is sorted, but their ranges may overlap.
func (h *Store) Between(room string, from, to int64) (archived, recent []*Entry) {
	if r := h.rooms[room]; r != nil {
		recent = cut(r.entries, from, to)
	}
	return cut(h.archive.rooms[room], from, to), recent
}

func cut(entries []*Entry, from, to int64) []*Entry {
	return entries[firstFrom(entries, from):firstFrom(entries, max(from, to))]
}

// AllWhispers yields the recent whispers and then the archived ones, each newest first.
func (h *Store) AllWhispers() iter.Seq[*Entry] {
	return func(yield func(*Entry) bool) {
		for _, entries := range [][]*Entry{h.Room(model.Whispers).entries, h.archive.rooms[model.Whispers]} {
			for _, e := range slices.Backward(entries) {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// WithFile returns the entries that refer to a file.
func (h *Store) WithFile(sum string) (entries []*Entry) {
	entries = slices.Clone(h.archive.byFile[sum])
	for _, r := range h.rooms {
		if same := r.byFile[sum]; same != nil {
			entries = append(entries, same.entries...)
		}
	}
	return entries
}

// AdoptDuplicate copies the local state of a known shout to another chat's record of it, and drops this
// chat's draft. It reports whether the shout was known.
func (h *Store) AdoptDuplicate(e *Entry) bool {
	r := h.Room(e.Room)
	known := r.Shown(e.ShownID())
	if e.Occurrence == 0 || known == nil {
		return false
	}
	e.FromAuthor = known.FromAuthor
	e.Member = known.Member
	e.KeyTag = known.KeyTag
	e.Unread = known.Unread
	if known.Provisional {
		r.drop(known)
	}
	return true
}

// KeepsFiles reports whether a message in the archive's files has an attachment.
func (h *Store) KeepsFiles() bool {
	isKeptFile := func(e *Entry) bool { return e.segment != nil && e.File != (model.File{}) }
	return slices.ContainsFunc(h.archive.segments, func(s *segment) bool { return slices.ContainsFunc(s.entries, isKeptFile) })
}

// Archived returns the archived entries of a room, sorted. The caller must not modify the slice, or use it after
// the store has changed.
func (h *Store) Archived(room string) []*Entry { return h.archive.rooms[room] }

// WithShownID yields the entries that seats may know by an ID: those of the recent history first.
func (h *Store) WithShownID(id model.Digest) iter.Seq[*Entry] {
	return func(yield func(*Entry) bool) {
		for _, r := range h.rooms {
			if e := r.Shown(id); e != nil && !yield(e) {
				return
			}
		}
		if e := h.archive.byID[id]; e != nil && !yield(e) {
			return
		}
		for _, e := range slices.Concat(h.Room(model.Whispers).threads.copies[id], h.archive.threads.copies[id]) {
			if !yield(e) {
				return
			}
		}
	}
}

// Attachments returns all recent and archived entries that refer to a file.
func (h *Store) Attachments() (entries []*Entry) {
	for _, r := range h.rooms {
		for _, same := range r.byFile {
			entries = append(entries, same.entries...)
		}
	}
	for _, same := range h.archive.byFile {
		entries = append(entries, same...)
	}
	return entries
}

// UnreceivedInThisRun returns the recent entries of this run that are marked as Unreceived, each room's in order.
func (h *Store) UnreceivedInThisRun() (entries []*Entry) {
	for _, r := range h.rooms {
		for _, e := range r.entries {
			if e.Unreceived && e.serial > 0 {
				entries = append(entries, e)
			}
		}
	}
	return entries
}

// IsShown reports whether an entry of the store is the first among the duplicate records of one shout.
func (h *Store) IsShown(e *Entry) bool { return h.Room(e.Room).plain.isShown(e) }

// MarkRead records that the host has read the matching recent entries of a room, and reports whether any was unread.
func (h *Store) MarkRead(room string, matches func(*Entry) bool) bool {
	if !h.HasRoom(room) {
		return false
	}
	var read []*Entry
	entries := h.Room(room).entries
	for _, e := range entries {
		if e.Unread && matches(e) {
			e.Unread = false
			read = append(read, e)
		}
	}
	// One line of the history file marks a whole room. Anything less needs a line per entry.
	if slices.ContainsFunc(entries, func(e *Entry) bool { return e.Unread }) {
		for _, e := range read {
			h.Update(e)
		}
	} else if len(read) > 0 {
		h.appendJournal(journalRecord{Room: room, Read: true})
	}
	return len(read) > 0
}
