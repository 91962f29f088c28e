package boxfile

import (
	"cmp"
	"context"
	"errors"
	"os"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
)

// lastSqueeze is the number of times that a change is repeated on a full disk, each time with an empty
// log and smaller batches. The last attempt deletes letters instead of recording their outcome.
const lastSqueeze = 2

// errAlone is the result of a change that has not been tried in a transaction of its own.
var errAlone = errors.New("the change has not been tried alone")

// retry repeats a change that has failed with err, for as long as it can make room. usable is false if no
// transaction could be started.
func (f *File) retry(c *change, err error) (usable bool, _ error) {
	for squeeze := 0; ; {
		short, isShort := errors.AsType[*shortage](err)
		switch {
		case isShort:
			forget := &change{do: func(t *Tx) error { return t.forgetEarly(short.upTo) }}
			if usable, err := f.retry(forget, errAlone); err != nil {
				return usable, err
			}
		case Full(err) && squeeze < lastSqueeze && f.emptyLog():
			squeeze++
		case Full(err):
			return true, cmp.Or(f.checkLog(), err)
		case !errors.Is(err, errAlone):
			return true, err
		}
		var tx *Tx
		if tx, err = f.begin(f.ctx); err != nil {
			return false, err
		}
		tx.squeeze = squeeze
		err = tx.finish(c)
	}
}

// emptyLog makes the next transaction start at the beginning of the log. The log keeps its space, which
// another program might otherwise take.
func (f *File) emptyLog() bool {
	if f.takeTurn(f.ctx) != nil {
		return false
	}
	defer f.releaseTurn()
	if f.checkTurn() != nil {
		return false
	}
	var isBusy bool
	var frames, copied int
	// These pragmas do no I/O. The checkpoint has to wait for readers.
	_, _ = f.write.Exec("PRAGMA busy_timeout = 1000")
	err := f.write.QueryRow("PRAGMA wal_checkpoint(RESTART)").Scan(&isBusy, &frames, &copied)
	_, _ = f.write.Exec("PRAGMA busy_timeout = 0")
	return err == nil && !isBusy
}

// RoomForReceipt returns an error if the disk has no room for the receipt of another lane.
func (f *File) RoomForReceipt(ctx context.Context) error {
	if f.measure().isRoomy(0) {
		return nil
	}
	return f.Commit(ctx, func(t *Tx) error { return t.requireRoom(0) })
}

// troubleSuffix names a file that exists while the owner's writes fail, and contains the error. The box
// itself cannot store that. On a full disk, the file is empty.
const troubleSuffix = ".error"

// report passes on the result of a change.
func (f *File) report(err error) {
	isStillTroubled := err == nil && f.troubled.Load()
	if errors.Is(err, ErrClosed) || isStillTroubled {
		return // A transaction that has written nothing does not end the trouble.
	}
	isOfDisk := Full(err) || sqlitefile.Code(err) != 0
	if isOfDisk && f.role == owner && !f.troubled.Swap(true) {
		f.noteTrouble(err)
	}
	f.watch(err)
}

// noteTrouble writes a new error file, so that it never follows a link. It ignores failures, because the
// error is also logged.
func (f *File) noteTrouble(why error) {
	_ = disk.OS.Remove(f.path + troubleSuffix)
	if file, err := disk.OpenFile(disk.OS, f.path+troubleSuffix, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600); err == nil {
		_, _ = file.WriteString(why.Error())
		_ = file.Close()
	}
}

// changes returns the number of rows that the write connection has changed, or zero after an error.
func (t *Tx) changes() (n int64) {
	_ = t.tx.QueryRow("SELECT total_changes()").Scan(&n) // The transaction reports a broken connection.
	return n
}

// endTrouble records that a write has succeeded.
func (f *File) endTrouble() {
	_ = disk.OS.Remove(f.path + troubleSuffix) // The user may have removed it.
	f.troubled.Store(false)
}

// trouble returns why the owner cannot write, or "".
func (f *File) trouble() string {
	if err := f.checkLog(); err != nil { // The error file has no room for the amount.
		return err.Error()
	}
	if info, err := os.Lstat(f.path + troubleSuffix); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	text, err := os.ReadFile(f.path + troubleSuffix)
	if err == nil && len(text) == 0 {
		return errFull.Error()
	}
	return string(text)
}
