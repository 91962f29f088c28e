package history

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// JournalFile is the name of the history file in the state directory.
const JournalFile = formats.ChatHistory

// journalVersion is the version of the history file.
const journalVersion = 1

const (
	// cleanupInterval is how often expired messages, contacts and attachments are deleted.
	cleanupInterval = time.Hour
	// compactionSlack delays compaction: the history file is rewritten when it has more than two lines per entry
	// plus this many.
	compactionSlack = 1000
	// eraseRate limits the bytes of history per second that are rewritten because of peers' deletions.
	eraseRate = 1 << 20
)

// A journalRecord is one line of the history file, which is an append-only log of changes. The first line
// contains only Version and KnowsArchive.
type journalRecord struct {
	Version int `json:"version,omitempty"`
	// KnowsArchive is missing from a file that release 0.4.0 or earlier has written, without updating the archive.
	KnowsArchive bool `json:"archive,omitempty"`

	Entry *Entry       `json:"entry,omitempty"` // adds an entry, or replaces the one with its ID
	Room  string       `json:"room,omitempty"`  // the room that Drop or Read applies to
	Drop  model.Digest `json:"drop,omitzero"`
	Read  bool         `json:"read,omitempty"` // the host has read all earlier entries
	// Deletion replaces Entry for a deletion, and comes with its own ID in Drop.
	Deletion *Entry `json:"deletion,omitempty"`
}

// appendJournal schedules a line to be appended to the history file.
func (h *Store) appendJournal(l journalRecord) {
	if h.files == nil {
		return
	}
	if !h.files.rewrite {
		h.files.pending = append(h.files.pending, l)
	}
	clock.Wake(h.saveDue)
}

// forJournal returns a copy of an entry to store. A room's entry is stored under its Order, as the format
// requires, even if that is implausible; placeImplausible moves it again after loading.
func (e *Entry) forJournal() *Entry {
	saved := *e
	if e.Room != model.Whispers {
		saved.SortKey = e.Order
	}
	return &saved
}

// readHistory loads the history file. It skips damaged lines, and keeps a copy of a file that contains
// any.
func (h *Store) readHistory() error {
	st := h.files
	path := filepath.Join(st.dir, JournalFile)
	text, err := disk.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		st.rewrite = true
		return nil
	} else if err != nil {
		return err
	}
	var lastDrop model.Digest
	damaged := 0
	if len(text) == 0 {
		damaged++ // the line with the version is missing
	}
	for text := range appendfile.Lines(text) {
		var l journalRecord
		err := json.Unmarshal(text, &l)
		isWhole := text[len(text)-1] == '\n' // a crash can cut off the last line
		switch {
		case st.lines == 0 && l.Version > journalVersion:
			return disk.Newer(path, l.Version, journalVersion)
		case err == nil && h.replay(l):
		case isWhole, text[0] == 0:
			damaged++
		}
		predatesArchive := l.Version > 0 && !l.KnowsArchive
		st.isFromOlderRelease = st.isFromOlderRelease || predatesArchive
		st.lines++
		if l.Deletion != nil && l.Deletion.Deletes == lastDrop {
			st.hasErased = true // a crash has prevented the rewrite
		}
		lastDrop = l.Drop
		st.rewrite = st.rewrite || !isWhole
	}
	for name, r := range h.rooms {
		if name != model.Whispers {
			r.placeImplausible(h.now())
		}
	}
	st.rewrite = st.rewrite || damaged > 0 || st.lines == 0 || st.isFromOlderRelease
	st.isFromOlderRelease = st.isFromOlderRelease && damaged == 0 // a damaged line must not count as a deletion
	if damaged > 0 {
		h.notice("%v. Damaged lines in it: %d. Room messages can be fetched again only from chats in the same mesh.", disk.Damaged(path), damaged)
	}
	return nil
}

// replay applies a line of the history file, and reports whether it is valid.
func (h *Store) replay(l journalRecord) bool {
	id := l.Drop
	l.Entry = cmp.Or(l.Entry, l.Deletion)
	if e := l.Entry; e != nil {
		if !e.isConsistent() {
			return false
		}
		id = e.ID
		l.Room = e.Room
	}
	r := h.Room(l.Room)
	if old := r.byID[id]; old != nil {
		r.drop(old)
	}
	if l.Entry != nil {
		r.put(l.Entry)
	}
	if l.Read {
		for _, e := range r.entries {
			e.Unread = false
		}
	}
	return l != journalRecord{}
}

// isConsistent reports whether an entry from the history file is valid and agrees with its record.
func (e *Entry) isConsistent() bool {
	isSortKeyValid := e.Room == model.Whispers || e.SortKey == e.Order
	return e.isIntact() && isSortKeyValid
}

// isIntact is like isConsistent, but accepts any position in the room.
func (e *Entry) isIntact() bool {
	return e.Check() == nil && e.Record.ID() == e.ID && model.IsValidParty(e.With, &e.Record) && model.IsOrder(e.SortKey)
}

// writeHistory appends lines to the history file, or replaces it.
func writeHistory(path string, lines []journalRecord, whole bool) error {
	write := func(w io.Writer) error {
		for _, l := range lines {
			if e := l.Entry; e != nil && e.IsDeletion() {
				l = journalRecord{Room: e.Room, Drop: e.ID, Deletion: e}
			}
			if _, err := w.Write(append(model.Encode(l), '\n')); err != nil {
				return err
			}
		}
		return nil
	}
	if whole {
		return disk.Save(path, 0o600, write)
	}
	if len(lines) == 0 {
		return nil
	}
	var text bytes.Buffer
	_ = write(&text) // cannot fail
	return appendfile.Append(path, 0, text.Bytes())
}
