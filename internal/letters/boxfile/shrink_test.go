package boxfile

import (
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// handlerTables have every kind of page and of key, and rowids with gaps.
const handlerTables = `
CREATE TABLE orders(note TEXT); CREATE INDEX by_note ON orders(note);
CREATE TABLE stock(name TEXT PRIMARY KEY, count) WITHOUT ROWID;
WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 150)
INSERT INTO orders(rowid, note) SELECT i * i * i * i * i * i * i * i * iif(i % 2, 1, -1), format('%.*c%d', i * i * 7 % 1300 + (i % 50 = 0) * 9000, 'x', i) FROM n;
INSERT INTO stock SELECT note, rowid FROM orders;
CREATE TABLE "no ""key"""(n); INSERT INTO "no ""key"""(rowid, n) SELECT rowid, length(note) FROM orders;
CREATE TABLE text_key(n TEXT PRIMARY KEY); INSERT INTO text_key(rowid, n) SELECT rowid, rowid FROM orders;
CREATE TABLE computed(n CHECK (n > 0), twice AS (2 * n) STORED); INSERT INTO computed(rowid, n) SELECT rowid, 1 FROM orders;
CREATE TRIGGER counts AFTER INSERT ON computed BEGIN INSERT INTO "no ""key""" VALUES (0); END;`

const handlerData = `SELECT (SELECT group_concat(rowid || note) FROM orders INDEXED BY by_note) || (SELECT group_concat(name || count) FROM stock)
	|| (SELECT group_concat(rowid || n) FROM "no ""key""") || (SELECT group_concat(rowid || n) FROM text_key)
	|| (SELECT group_concat(rowid || twice) FROM computed) || (SELECT group_concat(sql ORDER BY name) FROM sqlite_schema)`

// sparseBox returns a box whose free pages are listed in a random order, between used ones.
func sparseBox(t *testing.T, layout string) box {
	path := filepath.Join(t.TempDir(), "box.db")
	check.NoError(t, Use(t.Context(), path, func(*File) error { return nil }))
	db := check.Must(sql.Open("sqlite", path+"?_pragma=synchronous(OFF)"))
	db.SetMaxOpenConns(1)
	check.Must(db.Exec("PRAGMA journal_mode = DELETE; " + layout + `; BEGIN; CREATE TABLE junk(data);
		WITH RECURSIVE n(i) AS (VALUES (0) UNION ALL SELECT i + 1 FROM n WHERE i < 799)
		INSERT INTO junk(rowid, data) SELECT i, zeroblob(i * i % 7000) FROM n;` + handlerTables))
	for _, row := range rand.New(rand.NewPCG(1, 1)).Perm(800)[20:] {
		check.Must(db.Exec("DELETE FROM junk WHERE rowid = ?", row))
	}
	check.Must(db.Exec("COMMIT"))
	check.NoError(t, db.Close())
	return openBox(t, path)
}

const (
	withLog           = "PRAGMA journal_mode = WAL"
	withoutAutoVacuum = "PRAGMA auto_vacuum = NONE; VACUUM; "
)

// pointerMapBytes returns the size of the pointer maps in a file with auto-vacuum.
func pointerMapBytes(size, pageBytes int64) int64 {
	return (size/pageBytes/(pageBytes/5+1) + 1) * pageBytes
}

func TestShrinkingKeepsEveryTable(t *testing.T) {
	layouts := []string{withLog, "PRAGMA page_size = 4096; VACUUM; " + withLog, "PRAGMA journal_mode = DELETE"}
	for _, layout := range layouts[:long.Pick(1, len(layouts))] {
		b := sparseBox(t, layout)
		other := openBox(t, b.path)
		b.post("first", "c", 0, 1)
		want := other.text(handlerData)
		var used int64
		check.NoError(t, b.read.QueryRow("SELECT sum(pgsize) FROM dbstat").Scan(&used))
		b.compact()
		if size := b.measure().file; size < used+spareBytes/2 || size > used+spareBytes+pointerMapBytes(size, b.pageBytes) {
			t.Errorf("%s: the file has %d bytes, of which %d are used", layout, size, used)
		}
		for i, each := range []box{b, other} {
			if each.text(handlerData) != want {
				t.Errorf("%s: the handler's tables have changed", layout)
			}
			check.Must(each.write.Exec("INSERT INTO junk VALUES (zeroblob(300000)); UPDATE orders SET note = note || '' WHERE rowid % 3 = 0"))
			expect(t, each.post(fmt.Sprint(i), "c", 0, 1), int64(i+2))
			each.checkIntegrity()
		}
	}
}

// Shrinking a file that soon grows again would wear out the flash.
func TestOnlyMuchUnusedSpaceIsReleased(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		used, unused int
		shrinks      bool
	}{{0, 900_000, false}, {0, 1_100_000, true}, {4_800_000, 1_100_000, false}, {4_800_000, 1_300_000, true}} {
		b := newBox(t)
		check.Must(b.write.Exec("CREATE TABLE junk(data); INSERT INTO junk VALUES (zeroblob(?1)), (zeroblob(?2)); DELETE FROM junk WHERE rowid = 2", c.used, c.unused))
		b.emptyLog()
		before := b.measure().file
		b.compact()
		if after := b.measure().file; after < before != c.shrinks {
			t.Errorf("%+v: the size goes from %d to %d", c, before, after)
		}
	}
}

// A wrong pointer map must not make SQLite overwrite a page, or remove one that is in use.
func TestShrinkingADamagedBoxLosesNothing(t *testing.T) {
	t.Parallel()
	for name, entry := range map[string]string{"zeros": "0000000000", "free": "0200000000", "a root": "0100000000", "a wrong parent": "0500000003"} {
		b := sparseBox(t, withLog)
		want := b.text(handlerData)
		check.Must(b.write.Exec("UPDATE sqlite_dbpage SET data = unhex(?) WHERE pgno = (SELECT (page_count - 2) / 103 * 103 + 2 FROM pragma_page_count)",
			strings.Repeat(entry, 102)+"0000"))
		expect(t, b.text("SELECT count(*) > 0 FROM dbstat WHERE pageno = (SELECT * FROM pragma_page_count)"), "1")
		if err := b.Compact(t.Context()); !Damaged(err) || b.text(handlerData) != want {
			t.Errorf("%s: %v", name, err)
		}
		b.compact() // It pauses instead of failing again.
	}
}

func TestShrinkingDoesNotDisturbAReader(t *testing.T) {
	long.Only(t)
	t.Parallel()
	b := sparseBox(t, withLog)
	want := b.text(handlerData)
	reader := check.Must(b.read.Begin())
	check.NoError(t, reader.QueryRow("SELECT count(*) FROM letters").Scan(new(int)))
	b.compact() // A backup is no reason for a warning, but a reader that stays is.
	b.shrinkFailed = b.shrinkFailed.Add(-shrinkPause)
	expect(t, b.Compact(t.Context()), errReaders)
	var got string
	check.NoError(t, errors.Join(reader.QueryRow(handlerData).Scan(&got), reader.Rollback()))
	expect(t, got == want, true)
	b = openBox(t, b.path)
	b.compact()
	if info := check.Must(os.Stat(b.path)); info.Size() > minUnused {
		t.Errorf("the file has %d bytes", info.Size())
	}
	b.checkIntegrity()
}

func TestShrinkingWaitsForABackupWithARollbackJournal(t *testing.T) {
	long.Only(t)
	t.Parallel()
	b := sparseBox(t, "PRAGMA journal_mode = DELETE")
	backup := check.Must(b.read.Begin())
	check.NoError(t, backup.QueryRow("SELECT count(*) FROM letters").Scan(new(int)))
	b.compact()
	check.NoError(t, backup.Rollback())
	b.shrinkFailed = b.shrinkFailed.Add(-shrinkPause)
	b.compact()
	expect(t, []bool{b.measure().file < minUnused, b.shrinkFailed.IsZero()}, []bool{true, true})
	b.checkIntegrity()
}
