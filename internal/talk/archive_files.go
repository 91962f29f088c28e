package talk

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

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/disk/jsonfile"
	"github.com/zyremesh/go-zyre/internal/talk/model"
)

// archiveVersion is the version of the files in archiveDir.
const archiveVersion = 1

const (
	// archiveDir is a subdirectory of the state directory, which release 0.4.0 and earlier ignore.
	archiveDir    = "archive"
	keepFile      = "keep.json"
	segmentSuffix = ".jsonl"
	// segmentBytes limits a segment by entry.size, and with it what one deletion rewrites.
	segmentBytes = 512 << 10
)

// A segment is one file of the archive. It is only ever replaced atomically.
type segment struct {
	number  int
	entries []*entry // includes those that have left it since it was written
	bytes   int
	isDirty bool
}

// An archiveLine is one line of a segment. The first contains only Version.
type archiveLine struct {
	Version  int    `json:"version,omitempty"`
	Entry    *entry `json:"entry,omitempty"`
	IsRecent bool   `json:"recent,omitempty"` // the history file has the entry too
}

// assignSegment schedules an entry to be written to the last segment, unless it has one.
func (a *archive) assignSegment(e *entry) {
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

func (s *segment) put(e *entry) {
	e.segment = s
	s.entries = append(s.entries, e)
	s.bytes += e.size()
}

// leaveSegment schedules an entry to be erased from the archive's files.
func (e *entry) leaveSegment() {
	if s := e.segment; s != nil {
		s.isDirty = true
		s.bytes -= e.size()
		e.segment = nil
	}
}

func segmentName(number int) string { return fmt.Sprintf("%06d%s", number, segmentSuffix) }

// readArchive loads the setting and the segments. The history file must have been loaded.
func (c *Chat) readArchive(st *state) error {
	dir := filepath.Join(st.dir, archiveDir)
	files, err := os.ReadDir(dir)
	if err := disk.Explain(dir, err); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	_ = removeAll(dir, isTemporary) // the first save reports a directory that is not writable
	var segments []*segment
	for _, file := range files {
		number, err := strconv.Atoi(strings.TrimSuffix(file.Name(), segmentSuffix))
		if err == nil && file.Name() == segmentName(number) {
			segments = append(segments, &segment{number: number})
		}
	}
	slices.SortFunc(segments, func(a, b *segment) int { return cmp.Compare(a.number, b.number) })
	lines, err := c.readSegments(dir, segments)
	if err == nil {
		err = c.readKeep(dir, slices.Concat(lines...))
	}
	if err != nil {
		return err
	}
	st.savedKeep = c.keep
	var archived []*entry
	for i, s := range segments {
		archived = append(archived, c.reconcile(st, s, lines[i])...)
	}
	c.archive.segments = segments
	c.archive.index(archived)
	for name, r := range c.rooms {
		r.peerTime = c.archive.timeOf(name)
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
func (c *Chat) readKeep(dir string, lines []archiveLine) error {
	const result = "this chat keeps all messages until you choose again with --keep or in the window's settings"
	saved, err := jsonfile.Read(dir, keepFile, archiveVersion, func(k keepSetting) bool { return k.Keep > 0 })
	switch {
	case errors.Is(err, disk.ErrDamaged):
		c.notice("%v, so %s.", err, result)
		c.keep = lostKeep
	case err != nil:
		return err
	case saved.Keep > 0:
		c.keep = saved
	case slices.ContainsFunc(lines, func(l archiveLine) bool { return !l.Entry.IsNote() }):
		c.notice("%s is missing, so %s.", filepath.Join(dir, keepFile), result)
		c.keep = lostKeep
	}
	return nil
}

// readSegments reads segments on all CPUs, because parsing them is most of the time that a chat takes to start.
func (c *Chat) readSegments(dir string, segments []*segment) ([][]archiveLine, error) {
	lines := make([][]archiveLine, len(segments))
	errs := make([]error, len(segments))
	workers := min(runtime.GOMAXPROCS(0), len(segments))
	var reading sync.WaitGroup
	for first := range workers {
		reading.Go(func() {
			for i := first; i < len(segments); i += workers {
				lines[i], errs[i] = c.readSegment(filepath.Join(dir, segmentName(segments[i].number)), segments[i])
			}
		})
	}
	reading.Wait()
	return lines, cmp.Or(errs...)
}

// readSegment returns the intact lines of a segment's file, and keeps a copy of a file that has others.
func (c *Chat) readSegment(path string, s *segment) (lines []archiveLine, _ error) {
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
	if s.isDirty {
		c.notice("%v, so some older messages or notes may be missing.", disk.Damaged(path))
	}
	return lines, nil
}

// reconcile adds the lines of a file to their segment, and returns the entries that are not in the recent history.
// The history file takes precedence, because a crash or release 0.4.0 may have changed it alone.
func (c *Chat) reconcile(st *state, s *segment, lines []archiveLine) (archived []*entry) {
	for _, l := range lines {
		e := l.Entry
		r := c.room(e.Room)
		age := c.now().UnixMilli() - e.LocalTime
		// Deleting a note leaves no record. It shows only in that the note is gone too early to have expired.
		wasErased := st.isFromOlderRelease && l.IsRecent && age >= 0 && age < retention.Milliseconds()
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

// saveArchive writes the setting and the changed segments. The caller must hold state.saving.
func (c *Chat) saveArchive() error {
	st := c.state
	c.mu.Lock()
	keep := c.keep
	dirty := slices.DeleteFunc(slices.Clone(c.archive.segments), func(s *segment) bool { return !s.isDirty })
	c.mu.Unlock()
	if !c.hasHistory() || (keep == st.savedKeep && len(dirty) == 0) {
		return nil
	}
	dir := filepath.Join(st.dir, archiveDir)
	err := disk.MkdirAll(dir, 0o700)
	if err == nil && keep != st.savedKeep {
		err = disk.SaveBytes(filepath.Join(dir, keepFile), 0o600, append(model.Encode(keep), '\n'))
	}
	if err == nil {
		st.savedKeep = keep
	}
	for _, s := range dirty { // continues after an error, because removing a segment frees a full disk
		err = cmp.Or(err, c.saveSegment(dir, s))
	}
	return err
}

// saveSegment replaces the file of a segment, or removes it if the segment is empty.
func (c *Chat) saveSegment(dir string, s *segment) (err error) {
	c.mu.Lock()
	s.isDirty = false
	s.entries = slices.DeleteFunc(s.entries, func(e *entry) bool { return e.segment != s })
	var lines []archiveLine
	for _, e := range s.entries {
		lines = append(lines, archiveLine{Entry: new(*e), IsRecent: !e.isArchived})
	}
	c.mu.Unlock()

	path := filepath.Join(dir, segmentName(s.number))
	if len(lines) > 0 {
		text := append(model.Encode(archiveLine{Version: archiveVersion}), '\n')
		for _, l := range lines {
			text = append(append(text, model.Encode(l)...), '\n')
		}
		err = disk.SaveBytes(path, 0o600, text)
	} else if err = os.Remove(path); err == nil || errors.Is(err, fs.ErrNotExist) {
		err = disk.FlushDir(dir)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	s.isDirty = s.isDirty || err != nil
	if !s.isDirty && len(s.entries) == 0 {
		c.archive.segments = slices.DeleteFunc(c.archive.segments, func(other *segment) bool { return other == s })
	}
	return err
}
