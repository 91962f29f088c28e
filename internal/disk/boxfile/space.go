package boxfile

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/disk/diskfree"
)

// Settings for small flash partitions.
const (
	// smallPages applies to new files. A commit rewrites one page of each table and index that it changes.
	smallPages = "PRAGMA page_size = 512"
	// checkpointBytes is the size of the pages in the write-ahead log at which the log starts over.
	checkpointBytes = 480 << 10
	// checkpointPages is that size in the largest pages. It applies to a connection that limitLog has not set up.
	checkpointPages = "wal_autocheckpoint(120)"
	// logLimit shrinks the log again after a large transaction.
	logLimit = "journal_size_limit(524288)"

	// lowSpace is the free space below which the rows of delivered letters are reused.
	lowSpace = 1 << 20
	// spaceInterval is the number of letters between two checks of the free space.
	spaceInterval = 64
	// keptOutcomes is the number of recent letters whose rows are never reused.
	keptOutcomes = 2000
	// deliveryReserve is the space that a backlog leaves free, for the log and for rows that grow.
	deliveryReserve = 640 << 10
	// rowBytes is about the size of a row and its index entries, without the body.
	rowBytes = 200
)

// smallBacklog is the load below which letters are admitted as long as they can be written.
var smallBacklog = Load{Letters: 64, Bytes: 64 << 10}

// limitLog notes whether the file has a write-ahead log, and limits its size.
func (f *File) limitLog() error {
	var pageBytes int
	row := f.read.QueryRow("SELECT journal_mode = 'wal', page_size FROM pragma_journal_mode, pragma_page_size")
	if err := row.Scan(&f.hasLog, &pageBytes); err != nil {
		return err
	}
	_, err := f.write.Exec(fmt.Sprint("PRAGMA wal_autocheckpoint = ", checkpointBytes/pageBytes))
	return err
}

// Admits reports whether the disk has room for a new letter, besides the room that is needed to record
// deliveries. A backlog that filled the disk could never be sent. A small backlog needs no such reserve.
func (t *Tx) Admits(load Load, size int) (bool, error) {
	if load.Letters < smallBacklog.Letters && load.Bytes+int64(size) < smallBacklog.Bytes {
		return true, nil
	}
	if !t.measured {
		row := t.tx.QueryRow("SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size")
		if err := row.Scan(&t.spare); err != nil {
			return false, err
		}
		t.spare += t.file.freeSpace(t.file.path) - deliveryReserve
		t.measured = true
	}
	needed := 2 * (int64(size) + rowBytes) // once in the log, and once in the database
	if needed > t.spare {
		return false, nil
	}
	t.spare -= needed
	return true, nil
}

// MakeRoom deletes the oldest letters that were delivered without an answer if the disk is nearly full,
// because their rows would otherwise fill it. Call it for each settled letter. It returns their number.
func (t *Tx) MakeRoom(settled int64) (int, error) {
	t.file.settlements++
	if t.file.settlements%spaceInterval != 0 || t.file.freeSpace(t.file.path) >= lowSpace {
		return 0, nil
	}
	const oldest = " WHERE seq IN (SELECT seq FROM letters WHERE seq <= min(?1, " + newest + " - ?2)" +
		" AND state = 'done' AND coalesce(length(answer), 0) = 0 ORDER BY seq LIMIT ?3)"
	args := []any{settled, keptOutcomes, 2 * spaceInterval}
	if _, err := t.tx.Exec("DELETE FROM letters_notes"+oldest, args...); err != nil {
		return 0, err
	}
	return t.affected("DELETE FROM letters"+oldest, args...)
}

// freeSpace returns the free bytes on the disk of a file, or a huge number if they are unknown.
func freeSpace(path string) int64 {
	if dir, err := os.OpenRoot(filepath.Dir(path)); err == nil {
		defer func() { _ = dir.Close() }() // nothing was written
		if free, ok := diskfree.Bytes(dir); ok {
			return free
		}
	}
	return 1 << 60
}
