package history

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/jsonfile"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// archiveVersion is the version of the files in ArchiveDir.
const archiveVersion = 1

const (
	// ArchiveDir is the subdirectory of the state directory that contains the archive.
	ArchiveDir = "archive"
	// KeepFile is the file in ArchiveDir that stores the keep setting.
	KeepFile = "keep.json"

	segmentSuffix = ".jsonl"
	// segmentBytes limits a segment by Entry.Size, and with it what one deletion rewrites.
	segmentBytes = 512 << 10
)

// A segment is one file of the archive. It is only ever replaced atomically.
type segment struct {
	number  int
	entries []*Entry // includes those that have left it since it was written
	bytes   int
	isDirty bool
}

// An archiveLine is one line of a segment. The first contains only Version.
type archiveLine struct {
	Version  int    `json:"version,omitempty"`
	Entry    *Entry `json:"entry,omitempty"`
	IsRecent bool   `json:"recent,omitempty"` // the history file has the entry too
}

// assignSegment schedules an entry to be written to the last segment, unless it has one.
func (a *archive) assignSegment(e *Entry) {
	if e.segment != nil {
		return
	}
	last := &segment{bytes: segmentBytes}
	if len(a.segments) > 0 {
		last = a.segments[len(a.segments)-1]
	}
	if last.bytes >= segmentBytes {
		last = &segment{number: last.number + 1}
		a.segments = append(a.segments, last)
	}
	last.put(e)
	last.isDirty = true
}

func (s *segment) put(e *Entry) {
	e.segment = s
	s.entries = append(s.entries, e)
	s.bytes += e.Size()
}

// leaveSegment schedules an entry to be erased from the archive's files.
func (e *Entry) leaveSegment() {
	if s := e.segment; s != nil {
		s.isDirty = true
		s.bytes -= e.Size()
		e.segment = nil
	}
}

func segmentName(number int) string { return fmt.Sprintf("%06d%s", number, segmentSuffix) }

// readArchive loads the setting and the segments. The history file must have been loaded.
func (h *Store) readArchive() error {
	st := h.files
	dir := filepath.Join(st.dir, ArchiveDir)
	files, err := os.ReadDir(dir)
	if err := disk.Explain(dir, err); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	RemoveTemporary(dir)
	var segments []*segment
	for _, file := range files {
		number, err := strconv.Atoi(strings.TrimSuffix(file.Name(), segmentSuffix))
		if err == nil && file.Name() == segmentName(number) {
			segments = append(segments, &segment{number: number})
		}
	}
	slices.SortFunc(segments, func(a, b *segment) int { return cmp.Compare(a.number, b.number) })
	lines, err := h.readSegments(dir, segments)
	if err == nil {
		err = h.readKeep(dir, slices.Concat(lines...))
	}
	if err != nil {
		return err
	}
	st.savedKeep = h.keep
	var archived []*Entry
	for i, s := range segments {
		archived = append(archived, h.reconcile(s, lines[i])...)
	}
	h.archive.segments = segments
	h.archive.index(archived)
	for name, r := range h.rooms {
		r.peerTime = h.archive.timeOf(name)
	}
	return nil
}

// timeOf returns the time of a room at its last archived message, so that new messages sort after it.
func (a *archive) timeOf(room string) timeSample {
	if entries := a.rooms[room]; len(entries) > 0 {
		return entries[len(entries)-1].sample()
	}
	return timeSample{}
}

// readKeep loads the setting. If it is lost, the chat keeps everything. Only a setting above the default
// archives messages other than notes, so lines shows whether a missing file has ever existed.
func (h *Store) readKeep(dir string, lines []archiveLine) error {
	const result = "this chat keeps all messages until you choose again with --keep or in the window's settings"
	saved, err := jsonfile.Read(dir, KeepFile, archiveVersion, func(k keepSetting) bool { return k.Keep > 0 })
	switch {
	case errors.Is(err, disk.ErrDamaged):
		h.notice("%v, so %s.", err, result)
		h.keep = lostKeep
	case err != nil:
		return err
	case saved.Keep > 0:
		h.keep = saved
	case slices.ContainsFunc(lines, func(l archiveLine) bool { return !l.Entry.IsNote() }):
		h.notice("%s is missing, so %s.", filepath.Join(dir, KeepFile), result)
		h.keep = lostKeep
	}
	return nil
}

// readSegments reads segments on all CPUs, because parsing them is most of the time that a chat takes to start.
func (h *Store) readSegments(dir string, segments []*segment) ([][]archiveLine, error) {
	lines := make([][]archiveLine, len(segments))
	errs := make([]error, len(segments))
	workers := min(runtime.GOMAXPROCS(0), len(segments))
	var reading sync.WaitGroup
	for first := range workers {
		reading.Go(func() {
			for i := first; i < len(segments); i += workers {
				lines[i], errs[i] = readSegment(filepath.Join(dir, segmentName(segments[i].number)), segments[i])
			}
		})
	}
	reading.Wait()
	for i, s := range segments {
		if s.isDirty && errs[i] == nil {
			h.notice("%v, so some older messages or notes may be missing.", disk.Damaged(filepath.Join(dir, segmentName(s.number))))
		}
	}
	return lines, cmp.Or(errs...)
}

// readSegment returns the intact lines of a segment's file, and marks the segment as dirty if it has others.
func readSegment(path string, s *segment) (lines []archiveLine, _ error) {
	text, err := disk.ReadFile(path)
	if err != nil {
		return nil, err
	}
	s.isDirty = len(text) == 0
	for text := range appendfile.Lines(text) {
		var l archiveLine
		err := json.Unmarshal(text, &l)
		switch {
		case l.Version > archiveVersion:
			return nil, disk.Newer(path, l.Version, archiveVersion)
		case err == nil && l.Entry != nil && l.Entry.isIntact():
			lines = append(lines, l)
		case l.Version == 0:
			s.isDirty = true
		}
	}
	return lines, nil
}

// reconcile adds the lines of a file to their segment, and returns the entries that are not in the recent history.
// The history file takes precedence, because a crash or release 0.4.0 may have changed it alone.
func (h *Store) reconcile(s *segment, lines []archiveLine) (archived []*Entry) {
	for _, l := range lines {
		e := l.Entry
		r := h.Room(e.Room)
		age := h.now().UnixMilli() - e.LocalTime
		// Deleting a note leaves no record. It shows only in that the note is gone too early to have expired.
		wasErased := h.files.isFromOlderRelease && l.IsRecent && age >= 0 && age < retention.Window.Milliseconds()
		switch recent := r.byID[e.ID]; {
		case recent != nil && recent.segment == nil:
			s.put(recent)
			s.isDirty = s.isDirty || !l.IsRecent
		case recent != nil, wasErased, r.byID[model.DeletionID(e.Signer, e.ID)] != nil:
			s.isDirty = true
		default:
			s.put(e)
			s.isDirty = s.isDirty || l.IsRecent
			archived = append(archived, e)
		}
	}
	return archived
}

// saveArchive writes the setting and the changed segments. It takes mu while it reads the store.
func (h *Store) saveArchive(mu sync.Locker) error {
	st := h.files
	mu.Lock()
	keep := h.keep
	dirty := slices.DeleteFunc(slices.Clone(h.archive.segments), func(s *segment) bool { return !s.isDirty })
	mu.Unlock()
	if keep == st.savedKeep && len(dirty) == 0 {
		return nil
	}
	dir := filepath.Join(st.dir, ArchiveDir)
	err := disk.MkdirAll(dir, 0o700)
	if err == nil && keep != st.savedKeep {
		err = disk.SaveBytes(filepath.Join(dir, KeepFile), 0o600, append(model.Encode(keep), '\n'))
	}
	if err == nil {
		st.savedKeep = keep
	}
	for _, s := range dirty { // continues after an error, because removing a segment frees a full disk
		saveErr := h.saveSegment(mu, dir, s)
		err = cmp.Or(err, saveErr)
	}
	return err
}

// saveSegment replaces the file of a segment, or removes it if the segment is empty.
func (h *Store) saveSegment(mu sync.Locker, dir string, s *segment) (err error) {
	mu.Lock()
	s.isDirty = false
	s.entries = slices.DeleteFunc(s.entries, func(e *Entry) bool { return e.segment != s })
	var lines []archiveLine
	for _, e := range s.entries {
		lines = append(lines, archiveLine{Entry: new(*e), IsRecent: !e.isArchived})
	}
	mu.Unlock()

	path := filepath.Join(dir, segmentName(s.number))
	if len(lines) > 0 {
		text := append(model.Encode(archiveLine{Version: archiveVersion}), '\n')
		for _, l := range lines {
			text = append(append(text, model.Encode(l)...), '\n')
		}
		err = disk.SaveBytes(path, 0o600, text)
	} else if err = disk.OS.Remove(path); err == nil || errors.Is(err, fs.ErrNotExist) {
		err = disk.FlushDir(dir)
	}

	mu.Lock()
	defer mu.Unlock()
	s.isDirty = s.isDirty || err != nil
	if !s.isDirty && len(s.entries) == 0 {
		h.archive.segments = slices.DeleteFunc(h.archive.segments, func(other *segment) bool { return other == s })
	}
	return err
}
