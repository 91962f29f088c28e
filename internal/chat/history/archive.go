package history

import (
	"iter"
	"slices"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// The archive contains the notes and messages that a chat keeps after they have left the recent history of their
// room. Seats read and search it with the rest, but it is never sent to peers. Sending and synchronizing do not
// visit it, so their cost does not depend on its size.

// An archive indexes the archived entries, and assigns them to segments.
type archive struct {
	rooms   map[string][]*Entry     // sorted
	byID    map[model.Digest]*Entry // by archiveID
	byFile  map[string][]*Entry     // the attachments, by digest
	threads threadIndex

	notes, messages allowance
	segments        []*segment // oldest first
}

func newArchive() *archive {
	return &archive{
		rooms:    map[string][]*Entry{},
		byID:     map[model.Digest]*Entry{},
		threads:  newThreadIndex(),
		byFile:   map[string][]*Entry{},
		notes:    allowance{name: "notes", limit: retention.MaxNoteBytes},
		messages: allowance{name: "older messages", limit: retention.MaxArchiveBytes},
	}
}

// archiveID identifies an entry in the archive. The duplicate records of one shout share it. It includes their
// day, because Occurrence starts again when a text has left the recent history.
func (e *Entry) archiveID() model.Digest {
	if e.Occurrence == 0 {
		return e.ID
	}
	text := e.TextID()
	return model.HashOf([]string{string(text[:])}, e.Occurrence, e.SortKey/DayLength)
}

// all yields every archived entry.
func (a *archive) all() iter.Seq[*Entry] {
	return func(yield func(*Entry) bool) {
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
func (a *archive) add(entries []*Entry) {
	for _, e := range entries {
		a.assignSegment(e)
		e.segment.isDirty = true
	}
	a.index(entries)
}

// index makes entries visible as archived, except for duplicates.
func (a *archive) index(entries []*Entry) {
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
		a.threads.add(e)
		a.allowanceOf(e).used += e.Size()
		if sum := e.File.SHA256; sum != "" {
			a.byFile[sum] = append(a.byFile[sum], e)
		}
		earlier := a.rooms[e.Room]
		if len(earlier) > 0 && e.Compare(earlier[len(earlier)-1]) < 0 {
			isUnsorted[e.Room] = true
		}
		a.rooms[e.Room] = append(earlier, e)
	}
	for name := range isUnsorted {
		slices.SortFunc(a.rooms[name], (*Entry).Compare)
	}
}

// unindex removes an archived entry from everything but the list of its room.
func (a *archive) unindex(e *Entry) {
	delete(a.byID, e.archiveID())
	a.threads.remove(e)
	a.allowanceOf(e).used -= e.Size()
	unlist(a.byFile, e.File.SHA256, e)
	e.leaveSegment()
}

// remove removes one archived entry.
func (a *archive) remove(e *Entry) {
	i, _ := slices.BinarySearchFunc(a.rooms[e.Room], e, (*Entry).Compare)
	a.rooms[e.Room] = slices.Delete(a.rooms[e.Room], i, i+1)
	a.unindex(e)
}

// dropArchived removes the archived entries that match, with their attachments.
func (h *Store) dropArchived(matches func(*Entry) bool) {
	a := h.archive
	for name, entries := range a.rooms {
		kept := entries[:0]
		for _, e := range entries {
			if matches(e) {
				a.unindex(e)
				h.effects.Dropped = append(h.effects.Dropped, e)
			} else {
				kept = append(kept, e)
			}
		}
		clear(entries[len(kept):])
		a.rooms[name] = kept
		if len(kept) < len(entries) {
			h.effects.Changed = append(h.effects.Changed, name)
		}
	}
	if h.files == nil { // saveSegment never runs
		for _, s := range a.segments {
			s.entries = slices.DeleteFunc(s.entries, func(e *Entry) bool { return e.segment != s })
		}
		a.segments = slices.DeleteFunc(a.segments, func(s *segment) bool { return len(s.entries) == 0 })
	}
}

// CopyToArchive schedules the recent messages that will be kept to be written to the archive's files already.
// That reveals a lost keep setting before they expire (see readKeep), and preserves them if the history file is
// lost. CleanUp calls it, and so must the owner before the last save.
func (h *Store) CopyToArchive(readers Readers) {
	p := h.Policy()
	for _, r := range h.rooms {
		for _, e := range r.entries {
			if p.Keeps(h.Item(e, p, readers)) {
				h.archive.assignSegment(e)
			} else {
				e.leaveSegment()
			}
		}
	}
}
