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
	smallPages = "PRAGMA page_size = 1024"
	// checkpointBytes is the size of the pages in the write-ahead log at which the log starts over.
	checkpointBytes = 480 << 10
	// logLimit shrinks the log again after a large transaction.
	logLimit = "journal_size_limit(524288)"

	// lowSpace is the free space below which the rows of delivered letters are reused.
	lowSpace = 1 << 20
	// spaceInterval is the number of letters between two checks of the free space.
	spaceInterval = 64
	// keptOutcomes is the number of recent letters whose rows are never reused.
	keptOutcomes = 2000
)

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

// MakeRoom deletes the oldest letters that were delivered without an answer if the disk is nearly full,
// because their rows would otherwise fill it. Call it after Load and Insert. It returns their number.
func (t *Tx) MakeRoom() (int, error) {
	if t.tally.upTo%spaceInterval != 0 || !t.file.isLowOnSpace(t.file.path) {
		return 0, nil
	}
	const oldest = " WHERE seq IN (SELECT seq FROM letters" +
		" WHERE seq <= ? AND state = 'done' AND coalesce(length(answer), 0) = 0 ORDER BY seq LIMIT ?)"
	args := []any{t.tally.upTo - keptOutcomes, 2 * spaceInterval}
	if _, err := t.tx.Exec("DELETE FROM letters_notes"+oldest, args...); err != nil {
		return 0, err
	}
	return t.affected("DELETE FROM letters"+oldest, args...)
}

func isLowOnSpace(path string) bool {
	dir, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return false
	}
	defer func() { _ = dir.Close() }() // nothing was written
	free, ok := diskfree.Bytes(dir)
	return ok && free < lowSpace
}
