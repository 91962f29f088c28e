package filestore

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
)

// The store's own directory and its files.
const (
	ownDir      = formats.StoreDir
	journalName = ownDir + "/journal"
	lockName    = ownDir + "/lock"
	partDirName = ownDir + "/part"
)

// Loading a journal is faster if the index need not grow, so the size of the file serves as an estimate.
const (
	usualFrame  = 128 // bytes
	maxReserved = 1 << 18
)

// journalMagic is the header of a journal, including the format version.
var journalMagic = []byte(formats.JournalMagic + "1\n")

// journal is an append-only file of index records, in which the last record for a name wins. It is
// not flushed after each record: after a system crash, a scan recovers the lost records, except for
// recent deletions.
type journal struct {
	root    *os.Root
	log     *slog.Logger
	file    *os.File
	size    int64 // size of the valid part
	frames  int
	missed  int // number of records that could not be written
	buf     []byte
	unsaved []byte // frames that follow the valid part, and are not written yet
}

// openJournal passes the records of the file to each, in order, and then appends to it.
// It drops records that it cannot read, so that their digests are computed again.
func openJournal(root *os.Root, log *slog.Logger, each func(*record)) (*journal, error) {
	file, err := disk.OpenFile(root, filepath.FromSlash(journalName), os.O_RDWR|os.O_CREATE|nonblock, 0o600)
	if err != nil {
		return nil, err
	}
	j := &journal{root: root, log: log, file: file}
	if err := j.load(each); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return j, nil
}

func (j *journal) load(each func(*record)) error {
	info, err := j.file.Stat()
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s: %w", journalName, errNotFile)
	}
	j.replay(bufio.NewReaderSize(j.file, 1<<16), each)
	if lost := info.Size() - j.size; lost > 0 {
		j.log.Warn("removed the damaged end of the journal", "bytes", lost)
	}
	if err := j.file.Truncate(j.size); err != nil {
		return err
	}
	if j.size > 0 {
		return nil
	}
	_, err = j.file.WriteAt(journalMagic, 0)
	j.size = int64(len(journalMagic))
	return err
}

// replay passes the valid records to each, and counts their frames and bytes.
func (j *journal) replay(r *bufio.Reader, each func(*record)) {
	magic := make([]byte, len(journalMagic))
	_, err := io.ReadFull(r, magic)
	if err != nil || !bytes.Equal(magic, journalMagic) {
		return
	}
	j.size = int64(len(magic))
	for {
		j.buf, err = appendfile.ReadFrame(r, j.buf, maxFrame)
		if err != nil {
			return
		}
		rec, ok := parseRecord(j.buf)
		if !ok {
			return
		}
		j.size += appendfile.FrameHeadSize + int64(len(j.buf))
		j.frames++
		each(rec)
	}
}

// append adds a record, which the next call of save writes. It rewrites the file if most of it is obsolete, or if earlier records could
// not be written. After an error, it retries with exponential backoff.
func (j *journal) append(r *record, all map[string]*record) {
	if j.missed > 0 || j.frames > 2*len(all)+4*batch {
		if j.missed&(j.missed-1) == 0 { // 0, 1, 2, 4, 8 …
			err := j.rewrite(all)
			if err == nil {
				return // all includes r
			}
			j.log.Warn("cannot rewrite the journal", "error", err)
			j.frames = 0 // postpones the next attempt
		}
		if j.missed > 0 {
			j.missed++
			return
		}
	}
	j.unsaved = appendfile.AppendFrame(j.unsaved, func(b []byte) []byte { return appendRecord(b, r) })
	j.frames++
}

// save writes the records that were appended since the last call.
func (j *journal) save() {
	if len(j.unsaved) == 0 {
		return
	}
	if _, err := j.file.WriteAt(j.unsaved, j.size); err != nil {
		j.missed = 1 // the incomplete record will be ignored
		j.log.Warn("cannot write the journal: a restart would lose recent digests and deletions", "error", err)
	} else {
		j.size += int64(len(j.unsaved))
	}
	j.unsaved = nil
}

// rewrite replaces the file with one that contains exactly the given records. It closes the file first,
// because some file systems, such as exFAT on Windows, cannot replace an open file.
func (j *journal) rewrite(all map[string]*record) error {
	name := filepath.FromSlash(journalName)
	size := int64(len(journalMagic))
	_ = j.file.Close() // all contains its records
	err := disk.Replace(j.root, name, 0o600, func(w io.Writer) error {
		_, err := w.Write(journalMagic)
		for _, r := range slices.SortedFunc(maps.Values(all), func(a, b *record) int { return cmp.Compare(a.rev, b.rev) }) {
			j.buf = appendfile.AppendFrame(j.buf[:0], func(b []byte) []byte { return appendRecord(b, r) })
			_, err = w.Write(j.buf) // an earlier error is repeated
			size += int64(len(j.buf))
		}
		return err
	})
	var openErr error
	j.file, openErr = j.root.OpenFile(name, os.O_RDWR|nonblock, 0)
	if err = errors.Join(err, openErr); err != nil {
		return err
	}
	j.size = size
	j.frames = len(all)
	j.missed = 0
	j.unsaved = nil
	return nil
}

// close flushes the journal, with the records that could not be written before.
func (j *journal) close(all map[string]*record) error {
	j.save()
	var err error
	if j.missed > 0 {
		err = j.rewrite(all)
	}
	return errors.Join(err, disk.Flush(j.file), j.file.Close())
}

// JournalNames returns the names of all files and deletions in the journal of a directory, or none if it has no journal.
func JournalNames(dir string) map[string]bool {
	names := map[string]bool{}
	if file, _, err := openDirect(filepath.Join(dir, journalName)); err == nil {
		defer file.Close() // opened read-only
		new(journal).replay(bufio.NewReader(file), func(r *record) { names[r.entry.Path] = true })
	}
	return names
}
