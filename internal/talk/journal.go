package talk

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/talk/model"
)

const (
	// minSaveInterval is the minimum interval between background writes, which batches them during a flood.
	minSaveInterval = 100 * time.Millisecond
	// saveRetry is the delay before a failed write is retried.
	saveRetry = 10 * time.Second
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
	// KnowsArchive is lost when release 0.4.0 or earlier rewrites the file, as it does for every deletion.
	KnowsArchive bool `json:"archive,omitempty"`

	Entry *entry `json:"entry,omitempty"` // adds an entry, or replaces the one with its ID
	Room  string `json:"room,omitempty"`  // the room that Drop or Read applies to
	Drop  digest `json:"drop,omitzero"`
	Read  bool   `json:"read,omitempty"` // the host has read all earlier entries
	// Deletion replaces Entry for a deletion, and comes with its own ID in Drop. Earlier releases then skip the
	// line instead of reporting it as damaged.
	Deletion *entry `json:"deletion,omitempty"`
}

// appendJournal schedules a line to be appended to the history file. The caller must hold mu.
func (c *Chat) appendJournal(l journalRecord) {
	if c.historyDir() == "" {
		return
	}
	if !c.state.rewrite {
		c.state.pending = append(c.state.pending, l)
	}
	c.saveDue.raise()
}

// forJournal returns a copy of an entry to store. A room's entry is stored under its Order, as the format
// requires, even if that is implausible; placeImplausible moves it again after loading.
func (e *entry) forJournal() *entry {
	saved := *e
	if e.Room != Whispers {
		saved.SortKey = e.Order
	}
	return &saved
}

// readHistory loads the history file. It skips damaged lines, and keeps a copy of a file that contains
// any.
func (c *Chat) readHistory(st *state) error {
	path := filepath.Join(st.dir, historyFile)
	text, err := disk.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		st.rewrite = true
		return nil
	} else if err != nil {
		return err
	}
	var lastDrop digest
	damaged := 0
	if len(text) == 0 {
		damaged++ // the line with the version is missing
	}
	for text := range appendfile.Lines(text) {
		var l journalRecord
		err := json.Unmarshal(text, &l)
		isWhole := text[len(text)-1] == '\n' // a crash can cut off the last line
		switch {
		case st.lines == 0 && l.Version > stateVersion:
			return disk.Newer(path, l.Version, stateVersion)
		case err == nil && c.replay(l):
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
	for name, r := range c.rooms {
		if name != Whispers {
			r.placeImplausible(c.now())
		}
	}
	st.rewrite = st.rewrite || damaged > 0 || st.lines == 0 || st.isFromOlderRelease
	st.isFromOlderRelease = st.isFromOlderRelease && damaged == 0 // damage is no deletion
	if damaged > 0 {
		c.notice("%v. Damaged lines in it: %d. Room messages will be fetched again from other chats.", disk.Damaged(path), damaged)
	}
	return nil
}

// replay applies a line of the history file, and reports whether it is valid.
func (c *Chat) replay(l journalRecord) bool {
	id := l.Drop
	l.Entry = cmp.Or(l.Entry, l.Deletion)
	if e := l.Entry; e != nil {
		if !e.isConsistent() {
			return false
		}
		id = e.ID
		l.Room = e.Room
	}
	r := c.room(l.Room)
	if old := r.byID[id]; old != nil {
		r.drop(old)
	}
	if l.Entry != nil {
		r.put(l.Entry)
	}
	if l.Read {
		r.markRead()
	}
	return l != journalRecord{}
}

// isConsistent reports whether an entry from the history file is valid and agrees with its record.
func (e *entry) isConsistent() bool {
	isSortKeyValid := e.Room == Whispers || e.SortKey == e.Order
	return e.isIntact() && isSortKeyValid
}

// isIntact is like isConsistent, but accepts any position in the room.
func (e *entry) isIntact() bool {
	return e.Check() == nil && e.Record.ID() == e.ID && model.IsValidParty(e.With, &e.Record) && model.IsOrder(e.SortKey)
}

// saveLoop saves changes and deletes expired data until the chat closes.
func (c *Chat) saveLoop() {
	delay := c.cleanupDelay()
	tidy := time.NewTicker(delay)
	defer tidy.Stop()
	c.cleanUpFiles()
	for {
		if next := c.cleanupDelay(); next != delay {
			delay = next
			tidy.Reset(delay)
		}
		select {
		case <-c.ctx.Done():
			return
		case <-tidy.C:
			c.mu.Lock()
			c.cleanUp()
			c.mu.Unlock()
			c.cleanUpFiles()
		case <-c.saveDue:
			c.warnOfFullStore()
			if c.save() != nil {
				c.pause(saveRetry)
				c.saveDue.raise()
			}
			c.pause(minSaveInterval)
		}
	}
}

// cleanUp removes expired messages, contacts and guests. The caller must hold mu.
func (c *Chat) cleanUp() {
	c.forgetAbsent()
	if c.expire() && c.historyDir() != "" {
		c.state.rewrite = true // appending would leave the expired texts on disk
	}
	c.limitArchive()
	c.saveDue.raise()
}

func (c *Chat) cleanUpFiles() {
	c.files.Prune()
	c.linkKeptFiles()
	c.warnOfFullStore()
}

// save writes all pending changes to disk. It notifies the user when saving starts to fail, and when it
// recovers.
func (c *Chat) save() error {
	st := c.state
	if st == nil {
		c.files.EraseDropped()
		return nil
	}
	st.saving.Lock()
	defer st.saving.Unlock()
	c.files.EraseDropped() // under the lock, so that Delete also waits for a save that has begun to erase its file
	hasErased := c.beginErase()
	// The letters go first: after a crash, a letter without its entry would still be delivered.
	eraseErr := c.eraseLetters()
	if hasErased {
		eraseErr = cmp.Or(eraseErr, st.removeDamagedCopies())
	}
	profileText, lines, whole := c.takeChanges()
	var profileErr error
	if profileText != nil {
		profileErr = disk.SaveBytes(filepath.Join(st.dir, profileFile), 0o600, profileText)
	}
	// The history file may lose a message only when the archive has it.
	archiveErr := c.saveArchive()
	historyErr := archiveErr
	if archiveErr == nil || !whole {
		historyErr = writeHistory(filepath.Join(st.dir, historyFile), lines, whole)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	st.profileDirty = st.profileDirty || profileErr != nil
	if historyErr != nil {
		st.rewrite = true // the file may end with a partial line
		st.pending = nil
	}
	hasFailedToErase := hasErased && eraseErr != nil
	st.hasErased = st.hasErased || hasFailedToErase
	err := cmp.Or(historyErr, archiveErr, profileErr, eraseErr)
	switch {
	case err != nil && !st.failing:
		cause, _, _ := strings.Cut(err.Error(), "\n") // writing and flushing fail with the same error
		c.notice("Cannot save the chat: %s. %s", cause, UnsavedWarning)
		c.emit(Event{Kind: PeopleChanged})
	case err == nil && st.failing:
		c.notice("Saving works again, and everything has been saved.")
		c.emit(Event{Kind: PeopleChanged})
	}
	st.failing = err != nil
	return err
}

// UnsavedWarning explains IsUnsaved to the user.
const UnsavedWarning = "New messages are only in memory, and may be lost if this chat stops before it can write to its disk again."

// IsUnsaved reports whether the last attempt to save has failed, for example because the disk is full.
func (c *Chat) IsUnsaved() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state != nil && c.state.failing
}

// takeChanges returns the data that save must write. If whole is true, the lines replace the history file.
func (c *Chat) takeChanges() (profileText []byte, lines []journalRecord, whole bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	st := c.state
	if st.profileDirty {
		profileText = c.currentProfile()
		st.profileDirty = false
	}
	lines = st.pending
	st.pending = nil
	st.lines += len(lines)
	entries := 0
	for _, r := range c.rooms {
		entries += len(r.entries)
	}
	if !st.rewrite && st.lines <= 2*entries+compactionSlack {
		return profileText, lines, false
	}
	lines = []journalRecord{{Version: stateVersion, KnowsArchive: true}}
	for _, r := range c.rooms {
		for _, e := range r.entries {
			if e.isShared() {
				lines = append(lines, journalRecord{Entry: e.forJournal()})
			}
		}
	}
	st.rewrite = false
	st.lines = len(lines)
	return profileText, lines, true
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
