package boxfile

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
)

// SQLite has no checksums, so a row that has lost its end looks valid. A damaged box is therefore read twice,
// from copies whose missing end is filled with different bytes. A row is intact if it is the same in both.

const largestPage = 64 << 10

// A salvager copies the intact rows of a damaged box to a new one.
type salvager struct {
	old, fresh *sql.DB
	seen       map[[sha256.Size]byte]bool // the rows of the first copy
	isSecond   bool
	position   int64 // the highest key read from the current table, as a number
	err        error // the first error that is not caused by damage
}

// finishSalvage removes the notes of lost letters, and writes the report for TakeRescue.
const finishSalvage = `DELETE FROM letters_notes WHERE seq NOT IN (SELECT seq FROM letters);
INSERT OR REPLACE INTO settings SELECT 'rescue', format('%d pending letters were recovered, and the box %s its ID',
	count(*), iif(EXISTS (SELECT 1 FROM settings WHERE name = 'node'), 'has kept', 'has lost')) FROM letters WHERE ` + unsettled + `;
COMMIT; PRAGMA journal_mode = `

// salvage creates the file for finishRescue. It only reads the box.
func salvage(path string) error {
	dir := path + formats.RescueSuffix
	fresh := filepath.Join(dir, "new")
	if err := disk.Mkdir(disk.OS, dir, 0o700); err != nil {
		return err
	}
	empty, err := disk.OS.OpenFile(fresh, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return disk.Explain(fresh, err)
	}
	old, _ := os.Stat(path) // Copying it reports an error.
	_ = disk.CopyOwnerAndMode(empty, old)
	_ = empty.Close() // Nothing was written.
	db, err := sql.Open("sqlite", sqlitefile.Source(fresh, "rw", "synchronous(EXTRA)", "fullfsync(1)"))
	if err != nil {
		return err
	}
	s := &salvager{fresh: db, seen: map[[sha256.Size]byte]bool{}}
	_, err = db.Exec(newLayout + "; BEGIN; " + create)
	confineErr := sqlitefile.Confine(db) // It runs statements from the damaged file.
	s.err = cmp.Or(err, confineErr)
	s.readCopy(path, filepath.Join(dir, "old"), 1)
	s.isSecond = true
	s.readCopy(path, filepath.Join(dir, "old"), 0)
	if s.err == nil {
		_, s.err = db.Exec(finishSalvage + sqlitefile.JournalMode(path))
	}
	if err := cmp.Or(s.err, db.Close()); err != nil {
		return err
	}
	rescued := filepath.Join(dir, rescuedName)
	return cmp.Or(disk.OS.Rename(fresh, rescued), disk.FlushName(rescued), disk.FlushName(dir))
}

// ok reports whether err is nil, and records it unless damage explains it.
func (s *salvager) ok(err error) bool {
	const noSuchTable, tooBig = 1, 18
	switch sqlitefile.Code(err) {
	case sqlitefile.Corrupt, sqlitefile.NotDatabase, noSuchTable, tooBig:
	default:
		s.err = cmp.Or(s.err, err)
	}
	return err == nil && s.err == nil
}

// readCopy copies the box with its companion files, and reads all tables of the copy.
func (s *salvager) readCopy(path, to string, filler byte) {
	for _, suffix := range []string{"-wal", "-journal", ""} {
		if err := copyFile(path, to, suffix, filler); suffix == "" || !errors.Is(err, fs.ErrNotExist) {
			s.ok(disk.Explain(path, err))
		}
	}
	// With writable_schema, SQLite accepts a file that is too short, or has an incomplete schema. The driver sorts
	// the pragmas, and the prefix puts it before the one that reads the schema.
	old, err := sql.Open("sqlite", sqlitefile.Source(to, "rw", "main.writable_schema(1)", "synchronous(OFF)"))
	if err != nil {
		s.err = err
		return
	}
	defer func() { _ = old.Close() }() // The copy is discarded.
	old.SetMaxOpenConns(1)
	s.old = old
	var id, found int
	hasHeader := s.ok(old.QueryRow("PRAGMA application_id").Scan(&id)) && s.ok(old.QueryRow("PRAGMA user_version").Scan(&found))
	if !hasHeader || !s.ok(identify(id, found)) {
		return
	}
	s.createLike("table") // Handlers may have added their own.
	rows, err := s.fresh.Query(selectTables)
	tables, err := collect(rows, err, func(t *table) []any { return []any{&t.name, &t.key, &t.columns} })
	s.ok(err)
	for _, t := range tables {
		if isWhole := s.readTable(t); !isWhole && t.name == `"letters"` {
			s.readLeaves(t)
		}
	}
	if s.isSecond {
		s.createLike("%")
	}
}

// copyFile copies one of the files of a box. It replaces the lost end of the database with filler.
func copyFile(path, to, suffix string, filler byte) error {
	file, err := disk.OpenFile(disk.OS, path+suffix, os.O_RDWR, 0) // A read-only box must not be replaced.
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // It was only read.
	// The copy stays this user's, because the owner of the directory may not be allowed to read the original.
	_ = disk.OS.Remove(to + suffix) // If it remains, it cannot be created.
	copied, err := disk.OS.OpenFile(to+suffix, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if suffix != "" {
		_, err := io.Copy(copied, file)
		return cmp.Or(err, copied.Close())
	}
	size, sizeErr := sizeWithoutZeros(file)
	needed, neededErr := neededSize(path)
	_, err = io.Copy(copied, io.NewSectionReader(file, 0, size))
	for at := size; at <= max(size, needed) && err == nil; at += largestPage {
		_, err = copied.Write(bytes.Repeat([]byte{filler}, largestPage))
	}
	return cmp.Or(sizeErr, neededErr, err, copied.Close())
}

// sizeWithoutZeros returns the size of a file, less the zeros that a power cut may have left at its end.
func sizeWithoutZeros(file *os.File) (int64, error) {
	size, err := file.Seek(0, io.SeekEnd)
	for isZero := disk.EndsWithZeros(file.Name()); isZero && size > 0 && err == nil; {
		last := make([]byte, min(size, largestPage))
		_, err = file.ReadAt(last, size-int64(len(last)))
		rest := bytes.TrimRight(last, "\x00")
		size -= int64(len(last) - len(rest))
		isZero = len(rest) == 0
	}
	return size, err
}

// createLike creates the old file's objects whose type matches a pattern, unless they exist.
func (s *salvager) createLike(pattern string) {
	rows, err := s.old.Query("SELECT sql FROM sqlite_schema WHERE type LIKE ? AND sql LIKE 'CREATE %'", pattern)
	statements, err := collect(rows, err, func(text *string) []any { return []any{text} })
	s.ok(err)
	for _, text := range statements {
		_, err := s.fresh.Exec(text)
		s.ok(err)
	}
}

// A table holds the quoted names of a table, its key and its columns.
type table struct{ name, key, columns string }

// selectTables lists the tables, starting with the one that inserts would otherwise fill. The plus signs
// keep the driver from converting times.
const selectTables = `SELECT format('"%w"', name),
	iif(wr, (SELECT format('"%w"', name) FROM pragma_table_info(l.name) WHERE pk = 1), 'rowid'),
	(SELECT group_concat(format('+"%w"', name)) FROM pragma_table_info(l.name))
FROM pragma_table_list l WHERE type = 'table' AND name NOT GLOB 'sqlite*_schema' ORDER BY name <> 'sqlite_sequence'`

// readTable reads a table in the order of its key, and reports whether all of it was readable. After an
// unreadable row, it tries later keys in steps that grow with the gap.
func (s *salvager) readTable(t table) (isWhole bool) {
	s.position = 0
	if s.readRows(t, "ORDER BY "+t.key) {
		return true
	}
	from := "WHERE " + t.key + " >= format('%08x', ?) ORDER BY " + t.key // as in a lane's ID
	if t.key == "rowid" {
		from = "WHERE rowid >= ?"
	}
	end, precision := int64(math.MaxUint32), int64(32)
	if s.old.QueryRow(`SELECT min(seq, ?) FROM sqlite_sequence WHERE format('"%w"', name) = ?`, end, t.name).Scan(&end) == nil {
		precision = 1024 // Few keys are left to try.
	}
	for next := min(s.position, end) + 1; next <= end && s.err == nil && !s.readRows(t, from, next); {
		next = max(next, min(s.position, end))
		next += 1 + max(next-s.position, 0)/precision
	}
	return false
}

// readLeaves finds the letters that can no longer be reached from the root page of their table, by putting
// each leaf page in its place.
func (s *salvager) readLeaves(t table) {
	for _, page := range s.usedLeaves() {
		if _, err := s.old.Exec("BEGIN; UPDATE sqlite_dbpage SET data = (SELECT data FROM sqlite_dbpage WHERE pgno = ?)"+
			" WHERE pgno = (SELECT rootpage FROM sqlite_schema WHERE name = 'letters')", page); s.ok(err) {
			where := "NOT INDEXED WHERE " + unsettled + " AND size = coalesce(length(body), 0) ORDER BY rowid" // Other tables have leaves too.
			_ = s.readRows(t, where) || s.readRows(t, where+" DESC")
		}
		_, _ = s.old.Exec("ROLLBACK") // SQLite may have done that already.
	}
}

// usedLeaves returns the leaf pages of all tables. Free pages still contain letters that have been delivered, so it
// returns nothing if their list is damaged.
func (s *salvager) usedLeaves() []uint32 {
	isFree := sqlitefile.Pages(s.page).Free()
	if isFree == nil {
		return nil
	}
	rows, err := s.old.Query("SELECT pgno FROM sqlite_dbpage WHERE substr(data, 1, 1) = x'0d'")
	leaves, err := collect(rows, err, func(page *uint32) []any { return []any{page} })
	s.ok(err)
	return slices.DeleteFunc(leaves, func(page uint32) bool { return isFree[page] })
}

// page implements sqlitefile.Pages.
func (s *salvager) page(number uint32) (data []byte) {
	if err := s.old.QueryRow("SELECT data FROM sqlite_dbpage WHERE pgno = ?", number).Scan(&data); errors.Is(err, sql.ErrNoRows) || !s.ok(err) {
		return nil
	}
	return data
}

// readRows reads the rows that a clause selects, and reports whether it has reached their end.
func (s *salvager) readRows(t table, clause string, args ...any) bool {
	rows, err := s.old.Query(fmt.Sprintf("SELECT +%s, %s FROM %s %s", t.key, t.columns, t.name, clause), args...)
	if !s.ok(err) {
		return false
	}
	defer func() { _ = rows.Close() }() // Err reports the same.
	names, _ := rows.Columns()          // It fails only after Close.
	values := make([]any, len(names))
	into := make([]any, len(names))
	for i := range values {
		into[i] = &values[i]
	}
	for rows.Next() && s.ok(rows.Scan(into...)) {
		key, isNumber := values[0].(int64)
		if !isNumber {
			_, _ = fmt.Sscanf(fmt.Sprint(values[0]), "%8x", &key) // Other text has no position.
		}
		s.position = max(s.position, key) // The filler forms rows with small keys.
		for i, value := range values {
			if blob, isBlob := value.([]byte); isBlob && blob == nil {
				values[i] = []byte{} // The driver would insert NULL.
			}
		}
		sum := sha256.Sum256(fmt.Appendf(nil, "%s %x", t.name, values))
		if s.isSecond && s.seen[sum] {
			_, err := s.fresh.Exec("INSERT OR IGNORE INTO "+t.name+" VALUES (?"+strings.Repeat(", ?", len(values)-2)+")", values[1:]...)
			s.ok(err)
		}
		s.seen[sum] = !s.isSecond
	}
	return s.ok(rows.Err())
}
