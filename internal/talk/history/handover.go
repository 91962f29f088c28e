package history

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/internal/disk"
)

// StoredKeep returns the keep setting in a state directory that another chat may be using, or 0 if the user has not
// chosen one there. Only Load reports a file that cannot be used.
func StoredKeep(dir string) time.Duration {
	var saved keepSetting
	text, _ := disk.ReadFile(filepath.Join(dir, ArchiveDir, KeepFile))
	if json.Unmarshal(text, &saved) != nil {
		return 0
	}
	return max(saved.Keep, 0)
}

// AddNotes adds notes from another store. They go to the archive, where they cannot displace whispers.
func (h *Store) AddNotes(notes []*Entry) {
	h.archive.add(notes)
	clock.Wake(h.saveDue)
}

// RoomNames returns the sorted names of the rooms that may have entries, including model.Whispers.
func (h *Store) RoomNames() []string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(h.rooms)), maps.Keys(h.archive.rooms))
	slices.Sort(names)
	return slices.Compact(names)
}

// All returns a sorted list of the archived and recent entries of a room.
func (h *Store) All(room string) []*Entry {
	entries := slices.Concat(h.archive.rooms[room], h.Room(room).entries)
	slices.SortFunc(entries, (*Entry).Compare)
	return entries
}

// Latest returns the highest Entry.SortKey in the recent history, or 0.
func (h *Store) Latest() (latest int64) {
	for _, r := range h.rooms {
		if n := len(r.entries); n > 0 {
			latest = max(latest, r.entries[n-1].SortKey)
		}
	}
	return latest
}
