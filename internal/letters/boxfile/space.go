package boxfile

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
)

// SQLite needs space to free space: a deletion goes to the write-ahead log first, and the log starts over
// only once the database has room for its pages. So the database never grows into a reserve for the log.
// Below that limit, new letters leave a margin for the rows that grow when letters are sent.
const (
	// newLayout applies to new files. Pages are small, because a commit rewrites one of each table and index that it changes.
	newLayout  = "PRAGMA page_size = 512; " + autoVacuum
	autoVacuum = "PRAGMA auto_vacuum = INCREMENTAL"
	// checkpointPages and logLimit apply to a connection that limitLog has not set up.
	checkpointPages = "wal_autocheckpoint(120)"
	logLimit        = "journal_size_limit(524288)"

	// The log's reserve is a third of the space that the box can use, within these limits.
	minReserve = 64 << 10
	maxReserve = 640 << 10

	// lowSpace is the free space below which the file grows only for the latest keptOutcomes letters and
	// for pending ones.
	lowSpace     = 1 << 20
	keptOutcomes = 2000
	// rowBytes is about the size of a row and its index entries, without the body.
	rowBytes = 256
	// pagesPerRow is how many pages change with a row, in its table and the indexes.
	pagesPerRow = 8
	// maxBody is the size of the largest letter.
	maxBody = 16 << 20
)

// A margin is the room that a write must leave in the database, as a divisor of the log's reserve.
type margin int64

const (
	forPosting margin = 4
	forUpkeep  margin = 8
	forReplies margin = 16
)

var (
	errFull   = errors.New("the disk is full")
	errNoRoom = errors.New("the disk is nearly full")
)

// The warnings about what a box gives up to make room. Each is logged once.
const (
	forgetsLetters = "the disk is nearly full, so the box forgets its oldest finished letters and their replies early"
	dropsReplies   = "the disk is nearly full, so the box keeps its oldest receipts without their replies"
)

// Full reports whether an error means that the disk has no room for a transaction.
func Full(err error) bool { return errors.Is(err, errFull) || sqlitefile.Code(err) == sqlitefile.Full }

// A diskSpace holds the free bytes, and the sizes of a box's files, at the start of a transaction.
type diskSpace struct{ free, file, log int64 }

func (d diskSpace) total() int64   { return d.free + d.file + d.log }
func (d diskSpace) reserve() int64 { return min(max(d.total()/3, minReserve), maxReserve) }

// withOverhead returns the space that size bytes occupy in pages, or in the log and its index.
func withOverhead(size int64) int64 { return size + size/8 }

func (f *File) measure() diskSpace {
	size := func(path string) int64 {
		if info, err := os.Stat(path); err == nil {
			return info.Size()
		}
		return 0
	}
	return diskSpace{free: freeSpace(f.path), file: size(f.path), log: size(f.path + "-wal")}
}

// isRoomy reports whether size more bytes certainly fit, so that the database need not be examined.
func (d diskSpace) isRoomy(size int64) bool {
	largestLetter := min(d.file+d.log, maxBody)
	return d.free >= 2*lowSpace+4*(size+largestLetter)
}

// readLayout notes the page size, and whether the file has a write-ahead log.
func (f *File) readLayout() error {
	row := f.read.QueryRow("SELECT journal_mode = 'wal', page_size FROM pragma_journal_mode, pragma_page_size")
	return row.Scan(&f.hasLog, &f.pageBytes)
}

// limitLog makes the log start over before it has used up its reserve, and shrink after a large transaction.
func (t *Tx) limitLog() error {
	reserve := t.disk.reserve()
	if reserve == t.file.reserve {
		return nil
	}
	t.file.reserve = reserve
	_, err := t.tx.Exec(fmt.Sprintf("PRAGMA wal_autocheckpoint = %d; PRAGMA journal_size_limit = %d", reserve*3/4/t.file.pageBytes, reserve*4/5))
	return err
}

const selectPages = "SELECT page_count, freelist_count FROM pragma_page_count, pragma_freelist_count"

// pages returns the size of the database, and how many of those bytes are in unused pages.
func (t *Tx) pages() (size, unused int64, err error) {
	err = t.stmt(selectPages).QueryRow().Scan(&size, &unused)
	return size * t.file.pageBytes, unused * t.file.pageBytes, err
}

// checkGrowth rejects a transaction after which the log could not be copied into the database, or would
// lack its reserve.
func (t *Tx) checkGrowth() error {
	if t.disk.isRoomy(t.logged) && !t.isHeld {
		return nil
	}
	size, _, err := t.pages()
	if err != nil || size <= t.disk.file {
		return err
	}
	reserve := t.disk.reserve()
	log := withOverhead(max(t.logged, size-t.disk.file)) + reserve/8
	if t.squeeze == 0 { // Otherwise the log has just been emptied.
		log += t.disk.log
	}
	if size+max(reserve, log) > t.disk.total() {
		return errFull
	}
	return nil
}

// checkLog returns an error if the log holds more new pages than the disk has room for. Up to 0.4.0, a box
// could get into that state. SQLite releases no part of a log before all of it is in the database, and a
// deletion only adds to the log, so the box cannot make room by itself.
func (f *File) checkLog() error {
	var pages, unused int64
	if f.read.QueryRow(selectPages).Scan(&pages, &unused) != nil {
		return nil // The caller's own queries report a broken file.
	}
	d := f.measure()
	lacking := pages*f.pageBytes - d.file - d.free
	if lacking <= 0 {
		return nil
	}
	// The extra space covers whole blocks, and a write that comes before the checkpoint.
	return fmt.Errorf("%w: free %d KiB on it once, so that the write-ahead log can be copied into the box", errFull, (lacking+minReserve)>>10)
}

// A shortage is the error of a change that is to be repeated after forgetEarly.
type shortage struct {
	upTo int64 // the last letter that may be forgotten, or anything
}

// anything is the limit of a shortage that also takes the replies of receipts.
const anything = math.MaxInt64

func (*shortage) Error() string { return "room must be made first" }

// makeRoom reports whether the database has room for size more bytes and a margin. While
// forgetEarly can help, it returns a shortage, which Commit handles. body is the size of a new letter.
func (t *Tx) makeRoom(size, body int64, m margin) (bool, error) {
	t.logged += size
	if t.disk.isRoomy(t.logged) {
		return true, nil
	}
	if _, err := t.Load(); err != nil {
		return false, err
	}
	current, unused, err := t.pages()
	if err != nil {
		return false, err
	}
	// Marking a letter as sent copies its body, both in the database and in the log.
	copied := withOverhead(max(t.tally.largest, body))
	total := t.disk.total()
	reserve := t.disk.reserve()
	limit := max(current, total-max(reserve, copied+reserve/8))
	needed := withOverhead(size) + copied + reserve/int64(m)
	fits := current-unused+needed <= limit

	fitsInLog := withOverhead(body)+reserve/8 <= max(reserve, total-current)
	isOptional := body > 0 || m == forReplies
	if canFit := fitsInLog && t.tally.Bytes+needed <= limit; isOptional && !canFit {
		return false, nil
	}
	wouldUseLastSpace := unused < size+reserve/int64(forUpkeep) && total-current-reserve < lowSpace
	hasRoomToSpare := fits && !wouldUseLastSpace
	if t.isHeld || hasRoomToSpare {
		return fits, nil
	}
	oldest, err := t.oldestSettled()
	old := t.tally.upTo - keptOutcomes
	switch {
	case err != nil:
		return false, err
	case fits && oldest > 0 && oldest+t.batchRows() <= old: // A full batch is worth a commit.
		return true, &shortage{upTo: old}
	case fits:
		return true, nil
	case oldest > 0:
		return false, &shortage{upTo: anything}
	}
	replies, err := t.oldestReplies()
	if len(replies) > 0 && err == nil {
		err = &shortage{upTo: anything}
	}
	return false, err
}

const selectOldestSettled = "SELECT coalesce((SELECT seq FROM letters WHERE seq > ? AND NOT " + unsettled + " ORDER BY seq LIMIT 1), 0)"

// oldestSettled returns the first settled letter, or zero. Call Load first.
func (t *Tx) oldestSettled() (seq int64, err error) {
	if err := t.stmt(selectOldestSettled).QueryRow(t.tally.pendingUpTo).Scan(&seq); err != nil {
		return 0, err
	}
	if t.file.role == owner { // A guest does not learn which letters the owner settles.
		t.tally.pendingUpTo = t.tally.upTo
		if seq > 0 {
			t.tally.pendingUpTo = seq - 1
		}
	}
	return seq, nil
}

// forgetEarly deletes a batch of the oldest settled letters, or of the replies of receipts if those are older.
// If letters can still be packed, it does that instead.
func (t *Tx) forgetEarly(upTo int64) error {
	if _, err := t.Load(); err != nil {
		return err
	}
	if hasPacked, err := t.packOldest(); hasPacked || err != nil {
		return err
	}
	b, err := t.batch(bodyBytes, "seq > ? AND seq <= ? AND NOT "+unsettled+" ORDER BY seq", t.tally.pendingUpTo, upTo)
	if err != nil {
		return err
	}
	if upTo == anything {
		if dropped, err := t.dropRepliesBefore(b); dropped || err != nil {
			return err
		}
	}
	if b.Rows > 0 {
		t.warning = forgetsLetters
	}
	return t.delete(b)
}

// Admits reports whether the disk has room for a new letter, besides the room that is needed to send the
// pending ones. A backlog that filled the disk could never be sent.
func (t *Tx) Admits(size int) (bool, error) {
	fits, err := t.makeRoom(int64(size)+rowBytes, int64(size), forPosting)
	if err == nil && !fits && t.tally.largestIsGone {
		t.tally = tally{}
		t.counted = false
		return t.Admits(size)
	}
	return fits, err
}

// makeRoomForDelivery precedes a write that may use up the margins, because letters cannot be delivered
// without it.
func (t *Tx) makeRoomForDelivery(size int) error {
	_, err := t.makeRoom(int64(size)+rowBytes, 0, forUpkeep)
	return err
}

// requireRoom precedes a write that must leave room for deliveries.
func (t *Tx) requireRoom(size int) error {
	fits, err := t.makeRoom(int64(size)+rowBytes, 0, forUpkeep)
	if err == nil && !fits {
		return errNoRoom
	}
	return err
}

// freeSpace returns the free bytes on the disk of a file, or a huge number if they are unknown. Tests
// replace it.
var freeSpace = func(path string) int64 {
	if dir, err := disk.OS.OpenRoot(filepath.Dir(path)); err == nil {
		defer func() { _ = dir.Close() }() // nothing was written
		if free, ok := disk.FreeBytes(dir); ok {
			return free
		}
	}
	return 1 << 60
}
