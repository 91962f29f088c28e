package boxfile

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/sqlitefile"
)

// errZeroed means that a power cut has replaced the beginning of the file with zeros.
var errZeroed = errors.New("the file is damaged: it begins with zeros, which can happen after a power cut")

// Damaged reports whether an error means that pages of a file cannot be read.
func Damaged(err error) bool {
	return sqlitefile.Code(err) == sqlitefile.Corrupt || errors.Is(err, errZeroed)
}

// readAll reads every table and index, without the content of letters.
const readAll = "SELECT (SELECT count(size) FROM letters NOT INDEXED)" +
	" + (SELECT count(key) FROM letters INDEXED BY sqlite_autoindex_letters_1)" +
	" + (SELECT count(chain) FROM letters INDEXED BY unsettled WHERE " + unsettled + ")" +
	" + (SELECT count(expires) FROM letters INDEXED BY ending WHERE " + unsettled + ")" +
	" + (SELECT count(used) FROM lanes) + (SELECT count(value) FROM settings) + (SELECT count(peer) FROM names)" +
	" + (SELECT count(error) FROM letters_notes) + (SELECT count(rank) FROM names_ranks)"

// OpenWhole is like Open, for the program that holds the box's lock. It checks the file by reading its
// tables and indexes. If the file is damaged, it copies the intact letters to a new file, and moves the
// damaged one aside.
func OpenWhole(ctx context.Context, path string, watch func(error)) (*File, error) {
	path, err := disk.PrepareStore(path)
	if err != nil {
		return nil, err
	}
	noteInode(path, "")
	f, err := openAs(ctx, path, watch, owner)
	if err == nil {
		var n int
		if err = f.read.QueryRow(readAll).Scan(&n); err == nil {
			return f, nil
		}
		err = errors.Join(err, f.Close())
	}
	if !Damaged(err) {
		return nil, err
	}
	if err := rescueFile(ctx, path); err != nil {
		return nil, fmt.Errorf("%s is damaged, and its intact letters cannot be recovered: %w", path, err)
	}
	return openAs(ctx, path, watch, owner)
}

// rescueFile copies the intact data to a new file, and then replaces the damaged file with it.
func rescueFile(ctx context.Context, path string) error {
	fresh := path + ".new"
	aside := path + ".damaged"
	for _, end := range []string{"-wal", "-journal", ""} {
		if err := os.Remove(fresh + end); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	f, err := Open(ctx, fresh, nil)
	if err != nil {
		return err
	}
	if err := errors.Join(f.rescue(ctx, path), f.Close()); err != nil {
		return errors.Join(err, os.Remove(fresh))
	}
	for _, end := range []string{"", "-wal", "-shm", "-journal"} {
		if err := os.Rename(path+end, aside+end); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := os.Rename(fresh, path); err != nil {
		return err
	}
	return disk.FlushName(path)
}

// chunk is the number of letters that are copied together. If one of them is unreadable, they are
// copied individually.
const chunk = 1000

// rescue copies the readable rows of a damaged file.
func (f *File) rescue(ctx context.Context, path string) error {
	old, err := sql.Open("sqlite", readSource(path))
	if err != nil {
		return err
	}
	defer func() { _ = old.Close() }() // read-only, so the error does not matter
	lost := 0
	var failed error // a write has failed, which must not count as lost letters
	hasHeader := sqlitefile.Code(old.QueryRow("PRAGMA schema_version").Scan(new(int))) != sqlitefile.NotDatabase
	take := func(table, where string, args ...any) bool {
		if !hasHeader { // Thousands of queries would fail in the same way.
			return false
		}
		var unread error
		if failed == nil {
			failed = f.Commit(ctx, func(t *Tx) (err error) {
				unread, err = copyRows(t.tx, old, table, where, args...)
				return err
			})
		}
		return unread == nil
	}
	var last int64
	if err := old.QueryRow("SELECT coalesce(max(seq), 0) FROM sqlite_sequence").Scan(&last); err != nil {
		lost++
	}
	for from := int64(0); from <= last; from += chunk {
		if take("letters", "seq >= ? AND seq < ?", from, from+chunk) {
			continue
		}
		for seq := from; seq < from+chunk; seq++ {
			if !take("letters", "seq = ?", seq) {
				lost++
			}
		}
	}
	for prefix := range 1 << 8 {
		if from := fmt.Sprintf("%02x", prefix); take("lanes", "lane >= ? AND lane < ?", from, from+"g") {
			continue
		}
		for digit := range 1 << 4 {
			if from := fmt.Sprintf("%02x%x", prefix, digit); !take("lanes", "lane >= ? AND lane < ?", from, from+"g") {
				lost++
			}
		}
	}
	for _, table := range []string{"settings", "names"} {
		if !take(table, "true") {
			lost++
		}
	}
	for from := int64(0); from <= last; from += chunk { // The side tables may be missing, and are not counted.
		take("letters_notes", "seq >= ? AND seq < ?", from, from+chunk)
	}
	take("names_ranks", "true")
	if failed != nil {
		return failed
	}
	return f.Commit(ctx, func(t *Tx) error {
		_, err := t.tx.Exec("INSERT INTO settings VALUES ('lost', ?1) ON CONFLICT DO UPDATE SET value = ?1", lost)
		return err
	})
}

// copyRows returns an error of the old file as unread, and a full disk as err.
func copyRows(tx *sql.Tx, old *sql.DB, table, where string, args ...any) (unread, err error) {
	rows, err := old.Query("SELECT * FROM "+table+" WHERE "+where, args...)
	if err != nil {
		return err, nil
	}
	columns, err := rows.Columns()
	values := make([]any, len(columns))
	into := make([]any, len(columns))
	for i := range values {
		into[i] = &values[i]
	}
	for err == nil && rows.Next() {
		if err = rows.Scan(into...); err == nil {
			_, err = tx.Exec("INSERT OR IGNORE INTO "+table+" VALUES (?"+strings.Repeat(", ?", len(columns)-1)+")", values...)
		}
	}
	err = errors.Join(err, rows.Err(), rows.Close())
	if Full(err) {
		return nil, err
	}
	return err, nil
}

// TakeLost reports whether the file has replaced a damaged one, and how many rows and ranges were
// unreadable. It then clears that record.
func (f *File) TakeLost(ctx context.Context) (lost int, rescued bool, err error) {
	err = f.read.QueryRow("SELECT value FROM settings WHERE name = 'lost'").Scan(&lost)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, false, nil
	}
	if err != nil {
		return 0, false, err
	}
	return lost, true, f.Commit(ctx, func(t *Tx) error {
		_, err := t.tx.Exec("DELETE FROM settings WHERE name = 'lost'")
		return err
	})
}
