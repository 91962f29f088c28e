package history

import (
	"path/filepath"
	"sync"
	"time"
)

// files is the state of the history's files in a state directory.
type files struct {
	dir                string
	savedKeep          keepSetting // used only by Load and Write
	isFromOlderRelease bool        // release 0.4.0 or earlier wrote the history file that was loaded

	pending   []journalRecord // not in the history file yet
	lines     int             // in the history file
	rewrite   bool            // the history file has to be replaced
	hasErased bool            // the files may still contain a deleted message
	nextErase time.Time       // see eraseRate
}

// Load reads the messages and the keep setting in a state directory, and makes the store save there. The effects
// report damaged files, even with an error. After an error, call Unload.
func (h *Store) Load(dir string) (Effects, error) {
	h.files = &files{dir: dir, savedKeep: h.keep}
	err := h.readHistory()
	if err == nil {
		err = h.readArchive()
	}
	return h.takeEffects(), err
}

// Unload forgets the messages that Load has read, and leaves the store only in memory.
func (h *Store) Unload() {
	h.files = nil
	clear(h.rooms)
	h.archive = newArchive()
}

// Changes are the lines that the history file lacks.
type Changes struct {
	lines   []journalRecord
	isWhole bool // the lines replace the file
}

// TakeChanges returns what the next Write must add to the history file.
func (h *Store) TakeChanges() Changes {
	st := h.files
	if st == nil {
		return Changes{}
	}
	lines := st.pending
	st.pending = nil
	st.lines += len(lines)
	entries := 0
	for _, r := range h.rooms {
		entries += len(r.entries)
	}
	if !st.rewrite && st.lines <= 2*entries+compactionSlack {
		return Changes{lines: lines}
	}
	lines = []journalRecord{{Version: journalVersion, KnowsArchive: true}}
	for _, r := range h.rooms {
		for _, e := range r.entries {
			if e.IsShared() {
				lines = append(lines, journalRecord{Entry: e.forJournal()})
			}
		}
	}
	st.rewrite = false
	st.lines = len(lines)
	return Changes{lines: lines, isWhole: true}
}

// Write saves the archive, the keep setting and the result of TakeChanges. After a failure, the next call writes
// everything again. mu is the lock that guards the store. The caller must not hold it, and Write releases it while
// it waits for the disk. Calls must not overlap, and must be in the order of TakeChanges.
func (h *Store) Write(mu sync.Locker, changes Changes) error {
	if h.files == nil {
		return nil
	}
	// The history file may lose a message only when the archive has it.
	archiveErr := h.saveArchive(mu)
	historyErr := archiveErr
	if archiveErr == nil || !changes.isWhole {
		historyErr = writeHistory(filepath.Join(h.files.dir, JournalFile), changes.lines, changes.isWhole)
	}
	if historyErr == nil {
		return archiveErr
	}
	mu.Lock()
	defer mu.Unlock()
	h.files.rewrite = true // the file may end with a partial line
	h.files.pending = nil
	return historyErr
}
