package history

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// MatchDeletion prepares a new, verified deletion for Add, and returns the message that it deletes, or nil.
func (h *Store) MatchDeletion(deletion *Entry) *Entry {
	r := h.Room(deletion.Room)
	deletion.Unread = false
	deletion.ArrivedAt = h.now().UnixMilli()
	// The time of the room advances from its last entry, so an old order with the current time would set it back.
	if n := len(r.entries); n > 0 && deletion.SortKey >= r.entries[n-1].SortKey {
		last := r.entries[n-1]
		deletion.LocalTime = min(deletion.LocalTime, last.LocalTime+(deletion.SortKey-last.SortKey)/1000)
	}
	if e := h.lookUp(deletion.Room, deletion.Deletes); e != nil && !e.IsDeletion() && model.DeletionID(e.Signer, e.ID) == deletion.ID {
		deletion.Matched = true
		return e
	}
	return nil
}

// Erase removes an entry that the store holds, and schedules its removal from the disk.
func (h *Store) Erase(e *Entry) {
	if e.isArchived {
		h.archive.remove(e)
	} else {
		h.Room(e.Room).drop(e)
		e.leaveSegment()
	}
	h.forget(e)
	if h.files != nil && e.IsShared() {
		h.files.rewrite = h.files.rewrite || e.Outgoing // a peer's deletion waits for nextErase
		h.files.hasErased = true
	}
	clock.Wake(h.saveDue)
}

// BeginErase reports whether this save must remove deleted messages from the disk. Without a delay, a peer could
// make the chat rewrite its whole history continuously, by sending and deleting short messages. If the result
// is true, call RemoveDamagedCopies, and RetryErase if that or the erasure of other copies fails.
func (h *Store) BeginErase(isClosing bool) bool {
	st := h.files
	if st == nil || !st.hasErased {
		return false
	}
	if mayWait := !st.rewrite && !isClosing; mayWait && time.Now().Before(st.nextErase) {
		clock.Wake(h.saveDue)
		return false
	}
	st.hasErased = false
	st.rewrite = true
	st.nextErase = time.Now()
	for _, r := range h.rooms {
		st.nextErase = st.nextErase.Add(time.Duration(r.bytes) * time.Second / eraseRate)
	}
	return true
}

// RetryErase makes a later BeginErase start again.
func (h *Store) RetryErase() { h.files.hasErased = true }

// RemoveDamagedCopies removes the copies of damaged files, which would keep the text of deleted messages. others
// names further such files in the directory. It needs no lock.
func (h *Store) RemoveDamagedCopies(others ...string) error {
	isSegmentCopy := func(name string) bool { return strings.Contains(name, segmentSuffix+disk.AsideSuffix) }
	err := removeAll(filepath.Join(h.files.dir, ArchiveDir), isSegmentCopy)
	for _, name := range append([]string{JournalFile}, others...) {
		// The copies are next to the target of a link. Without a target, there are none.
		if path, linkErr := disk.PrepareStore(filepath.Join(h.files.dir, name)); linkErr == nil {
			isCopy := func(name string) bool { return strings.HasPrefix(name, filepath.Base(path)+disk.AsideSuffix) }
			err = errors.Join(err, removeAll(filepath.Dir(path), isCopy))
		}
	}
	return err
}

// RemoveTemporary removes the files that interrupted saves have left in a directory. They may contain deleted
// messages. It ignores errors, because the first save reports a directory that is not writable.
func RemoveTemporary(dir string) {
	_ = removeAll(dir, func(name string) bool { return strings.HasPrefix(name, tempPrefix) })
}

// tempPrefix starts the names of the temporary files of disk.Save.
const tempPrefix = ".zyre-save-"

// removeAll removes the files in dir whose names match. dir need not exist.
func removeAll(dir string, matches func(name string) bool) error {
	files, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	for _, f := range files {
		if matches(f.Name()) {
			err = errors.Join(err, disk.OS.Remove(filepath.Join(dir, f.Name())))
		}
	}
	return err
}
