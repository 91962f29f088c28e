package boxfile

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
)

// A box shrinks with SQLite's incremental vacuum, which needs almost no free space. That works only in a file
// with auto-vacuum, so a box that 0.10.0 or an earlier release created must first be converted by a VACUUM.
const (
	// minUnused is the least unused space that is worth shrinking for. It must also be a fifth of the file.
	minUnused = 1 << 20
	// spareBytes stay in the file, for the letters that are posted until the next ones are packed.
	spareBytes = packEvery * rowBytes
	// maxStepBytes limits the space that one transaction releases.
	maxStepBytes = 1 << 20
	// maxStepTime limits how long that transaction blocks other writes. SQLite searches the list of free pages
	// for each page that it releases, which is slow in a large file.
	maxStepTime = 100 * time.Millisecond
	// writesPerMove allows for the pages that change when one moves: its parent, the pointer maps and the free list.
	writesPerMove = 8
	// maxConvertedBytes limits the memory of a conversion, and how long it blocks other writes. A box that uses
	// more is converted once its backlog has been delivered.
	maxConvertedBytes = 16 << 20
	// shrinkPause follows a failure, because an attempt delays other writes.
	shrinkPause = time.Minute
)

// cannotConvert is a warning that is logged once.
const cannotConvert = "the box cannot shrink until it has been converted, which needs more free disk space once"

var errReaders = errors.New("another program is in a long transaction")

func (f *File) shrink(ctx context.Context) error {
	var pages, free int64
	if err := f.read.QueryRow(selectPages).Scan(&pages, &free); err != nil {
		return err
	}
	used := (pages - free) * f.pageBytes
	isWorthIt := f.measure().file-used >= max(minUnused, used/4)
	for more := isWorthIt && time.Since(f.shrinkFailed) >= shrinkPause; more; {
		var err error
		more, err = f.shrinkStep(ctx)
		if err != nil {
			return f.pauseShrinking(err)
		}
		f.shrinkFailed = time.Time{}
	}
	return nil
}

// pauseShrinking returns the error of a step, unless another program, such as a backup, is in its way for the first time.
func (f *File) pauseShrinking(err error) error {
	isFirst := f.shrinkFailed.IsZero()
	f.shrinkFailed = time.Now()
	if isFirst && (errors.Is(err, errReaders) || sqlitefile.Code(err) == sqlitefile.Busy) {
		return nil
	}
	return err
}

// shrinkStep releases some unused pages, or converts the box. It reports whether another step is needed. It opens
// its own connection, so that its settings do not affect the transactions of handlers.
func (f *File) shrinkStep(ctx context.Context) (more bool, _ error) {
	if err := f.takeTurn(ctx); err != nil {
		return false, err
	}
	defer f.releaseTurn()
	if err := f.checkTurn(); err != nil {
		return false, err
	}
	db, err := f.pool(writeSource(f.path, "busy_timeout(1000)"))
	if err != nil {
		return false, err
	}
	defer func() { _ = db.Close() }() // What is committed is safe.
	db.SetMaxOpenConns(1)
	var pages, free int64
	var hasAutoVacuum bool
	err = db.QueryRow("SELECT * FROM ("+selectPages+"), (SELECT auto_vacuum > 0 FROM pragma_auto_vacuum)").Scan(&pages, &free, &hasAutoVacuum)
	if err != nil {
		return false, err
	}
	if !hasAutoVacuum && !f.canConvert((pages-free)*f.pageBytes) {
		return false, nil
	}
	if err := checkpoint(db, "RESTART"); err != nil {
		return false, err
	}
	if hasAutoVacuum {
		more, err = f.releasePages(db, free-spareBytes/f.pageBytes)
	} else {
		err = convert(ctx, db)
	}
	mode := "RESTART" // The log keeps its space, as in emptyLog.
	if f.measure().log > maxReserve {
		mode = "TRUNCATE" // A step that has failed may have filled the disk too.
	}
	return more, cmp.Or(err, checkpoint(db, mode))
}

// releasePages removes up to excess free pages in one transaction, and reports whether some of them are left. It
// removes at least one, which also truncates a file that a crash has left too long.
func (f *File) releasePages(db *sql.DB, excess int64) (more bool, _ error) {
	d := f.measure()
	affordable := min((d.free+d.log)/writesPerMove, maxStepBytes) / f.pageBytes
	tx, err := db.Begin()
	if err != nil {
		return false, err
	}
	defer func() { _ = tx.Rollback() }() // It fails after a commit.
	rows, err := tx.Query(fmt.Sprintf("PRAGMA incremental_vacuum(%d)", max(min(excess, affordable), 1)))
	if err != nil {
		return false, err
	}
	var released int64
	for start := time.Now(); rows.Next(); { // The pragma releases one page for each row that is read.
		released++
		if time.Since(start) > maxStepTime {
			break
		}
	}
	if err := cmp.Or(rows.Err(), rows.Close()); err != nil {
		return false, err
	}
	return released > 0 && released < excess, tx.Commit()
}

// canConvert reports whether a box with this many used bytes can be converted now. VACUUM writes all of them to the
// log or the journal, and must leave the reserve that deliveries need.
func (f *File) canConvert(used int64) bool {
	if used > maxConvertedBytes {
		return false
	}
	d := f.measure()
	lacking := withOverhead(used) + d.reserve() - d.free - d.log
	if lacking > 0 {
		f.warnOnce(cannotConvert, "missing_bytes", lacking)
	}
	return lacking <= 0
}

// VACUUM renumbers the rows of a table that has neither a primary key nor an index. selectRowidGuards returns
// the statements that give such tables of handlers an empty index, and those that drop it. An index that a crash
// leaves behind has no effect.
const selectRowidGuards = `SELECT
	coalesce(group_concat(format('CREATE INDEX IF NOT EXISTS "letters_rowids_%w" ON "%w"(0) WHERE 0;', name, name), ''), ''),
	coalesce(group_concat(format('DROP INDEX IF EXISTS "letters_rowids_%w";', name), ''), '')
FROM pragma_table_list t
WHERE type = 'table' AND name NOT GLOB 'sqlite_*' AND NOT EXISTS (SELECT 1 FROM pragma_table_info(t.name) WHERE pk)`

// convert enables auto-vacuum by rebuilding the file in one transaction.
func convert(ctx context.Context, db *sql.DB) error {
	// VACUUM would discard the pages that damage has made unreachable, which a rescue can still read.
	var finding, addGuards, dropGuards string
	if err := db.QueryRowContext(ctx, "PRAGMA quick_check(1)").Scan(&finding); err != nil {
		return err
	}
	if finding != "ok" {
		return fmt.Errorf("the file is %w: %s", disk.ErrDamaged, finding)
	}
	if err := db.QueryRow(selectRowidGuards).Scan(&addGuards, &dropGuards); err != nil {
		return err
	}
	// The copy is built in memory, because a device may have no writable temporary directory.
	_, err := db.ExecContext(ctx, addGuards+"PRAGMA temp_store = MEMORY; "+autoVacuum+"; VACUUM")
	_, dropErr := db.Exec(dropGuards)
	return cmp.Or(err, dropErr)
}

// checkpoint copies the whole write-ahead log into the database, and gives that its new size.
func checkpoint(db *sql.DB, mode string) error {
	var isBusy bool
	err := db.QueryRow("PRAGMA wal_checkpoint("+mode+")").Scan(&isBusy, new(int), new(int))
	if isBusy {
		return errReaders
	}
	return err
}
