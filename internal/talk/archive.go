package talk

import (
	"iter"
	"slices"

	"github.com/zyremesh/go-zyre/internal/talk/model"
)

// The archive contains the notes and messages that a chat keeps after they have left the recent history of their
// room. Seats read and search it with the rest, but it is never sent to peers. Sending and synchronizing do not
// visit it, so their cost does not depend on its size.

// An archive is guarded by the chat's mu.
type archive struct {
	rooms  map[string][]*entry // sorted
	byID   map[digest]*entry   // by archiveID
	byFile map[string][]*entry // the attachments, by digest

	notes, messages allowance
	segments        []*segment // oldest first
}

func newArchive() *archive {
	return &archive{
		rooms:    map[string][]*entry{},
		byID:     map[digest]*entry{},
		byFile:   map[string][]*entry{},
		notes:    allowance{name: "notes", limit: maxNoteBytes},
		messages: allowance{name: "older messages", limit: maxArchiveBytes},
	}
}

// archiveID identifies an entry in the archive. The duplicate records of one shout share it. It includes their
// day, because Occurrence starts again when a text has left the recent history.
func (e *entry) archiveID() digest {
	if e.Occurrence == 0 {
		return e.ID
	}
	text := e.TextID()
	return model.HashOf([]string{string(text[:])}, e.Occurrence, e.SortKey/dayLength)
}

// all yields every archived entry.
func (a *archive) all() iter.Seq[*entry] {
	return func(yield func(*entry) bool) {
		for _, entries := range a.rooms {
			for _, e := range entries {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// add archives entries that are not in their rooms, and schedules them to be written.
func (a *archive) add(entries []*entry) {
	for _, e := range entries {
		a.assignSegment(e)
		e.segment.isDirty = true
	}
	a.index(entries)
}

// index makes entries visible as archived, except for duplicates.
func (a *archive) index(entries []*entry) {
	isUnsorted := map[string]bool{}
	for _, e := range entries {
		id := e.archiveID()
		if a.byID[id] != nil {
			e.leaveSegment()
			continue
		}
		e.isArchived = true
		e.Unread = false
		e.PrefetchedFor = ""
		a.byID[id] = e
		a.allowanceOf(e).used += e.size()
		if sum := e.File.SHA256; sum != "" {
			a.byFile[sum] = append(a.byFile[sum], e)
		}
		earlier := a.rooms[e.Room]
		if len(earlier) > 0 && e.compare(earlier[len(earlier)-1]) < 0 {
			isUnsorted[e.Room] = true
		}
		a.rooms[e.Room] = append(earlier, e)
	}
	for name := range isUnsorted {
		slices.SortFunc(a.rooms[name], (*entry).compare)
	}
}

// unindex removes an archived entry from everything but the list of its room.
func (a *archive) unindex(e *entry) {
	delete(a.byID, e.archiveID())
	a.allowanceOf(e).used -= e.size()
	sum := e.File.SHA256
	a.byFile[sum] = slices.DeleteFunc(a.byFile[sum], func(other *entry) bool { return other == e })
	if len(a.byFile[sum]) == 0 {
		delete(a.byFile, sum)
	}
	e.leaveSegment()
}

// remove removes one archived entry.
func (a *archive) remove(e *entry) {
	i, _ := slices.BinarySearchFunc(a.rooms[e.Room], e, (*entry).compare)
	a.rooms[e.Room] = slices.Delete(a.rooms[e.Room], i, i+1)
	a.unindex(e)
}

// The following methods must be called with mu held.

// dropArchived removes the archived entries that match, with their attachments.
func (c *Chat) dropArchived(matches func(*entry) bool) {
	a := c.archive
	for name, entries := range a.rooms {
		kept := entries[:0]
		for _, e := range entries {
			if matches(e) {
				a.unindex(e)
				c.dropCopies(e)
			} else {
				kept = append(kept, e)
			}
		}
		clear(entries[len(kept):])
		a.rooms[name] = kept
		if len(kept) < len(entries) {
			c.emit(Event{Kind: Merged, Room: name})
		}
	}
	if c.historyDir() == "" { // saveSegment never runs
		for _, s := range a.segments {
			s.entries = slices.DeleteFunc(s.entries, func(e *entry) bool { return e.segment != s })
		}
		a.segments = slices.DeleteFunc(a.segments, func(s *segment) bool { return len(s.entries) == 0 })
	}
}

// dropCopies schedules the attachment and the letter of an expired or evicted entry to be erased.
func (c *Chat) dropCopies(e *entry) {
	c.dropAttachment(e)
	if e.Letter != "" && c.box != nil {
		c.deletedLetters = append(c.deletedLetters, e.Letter)
	}
}

// copyToArchive schedules the recent messages that the rule keeps to be written to the archive's files already.
// Release 0.4.0 would otherwise expire them if it ran on the same directory.
func (c *Chat) copyToArchive(rule keepRule) {
	for _, r := range c.rooms {
		for _, e := range r.entries {
			if rule.archives(e) {
				c.archive.assignSegment(e)
			} else {
				e.leaveSegment()
			}
		}
	}
}

// lookUp returns the recent or archived entry of a room with an ID, or nil.
func (c *Chat) lookUp(room string, id digest) *entry {
	if e := c.archive.byID[id]; e != nil && e.Room == room {
		return e
	}
	return c.room(room).byID[id]
}

// holds reports whether an entry is still part of the recent history or of the archive.
func (c *Chat) holds(e *entry) bool {
	if e.isArchived {
		return c.archive.byID[e.archiveID()] == e
	}
	return c.room(e.Room).byID[e.ID] == e
}

// between returns the archived and the recent entries of a room whose SortKey is at least from and less than to.
// Each list is sorted, but their ranges may overlap.
func (c *Chat) between(room string, from, to int64) (archived, recent []*entry) {
	cut := func(entries []*entry) []*entry {
		return entries[firstFrom(entries, from):firstFrom(entries, max(from, to))]
	}
	if r := c.rooms[room]; r != nil {
		recent = cut(r.entries)
	}
	return cut(c.archive.rooms[room]), recent
}

// allWhispers yields the recent whispers and then the archived ones, each newest first.
func (c *Chat) allWhispers() iter.Seq[*entry] {
	return func(yield func(*entry) bool) {
		for _, entries := range [][]*entry{c.room(Whispers).entries, c.archive.rooms[Whispers]} {
			for _, e := range slices.Backward(entries) {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// seesArchive reports whether a seat may see archived messages of a room. Guests get no more of a room than any
// other latecomer, which is what its members were told.
func (s *Seat) seesArchive(room string) bool { return s.guest == "" || room == Whispers }

// Archived returns the host's messages of a room that are older than those in Recalled events, oldest first.
func (c *Chat) Archived(room string) []Message {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.host.newest(c.archive.rooms[room], -1, nil)
}
