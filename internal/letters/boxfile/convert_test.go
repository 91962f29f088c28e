package boxfile

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// sampleData is like handlerData, but allows for the indexes that a crash can leave, and covers the box's own tables.
var sampleData = strings.Replace(handlerData, "FROM sqlite_schema", "FROM sqlite_schema WHERE name NOT GLOB 'letters_rowids_*'", 1) +
	` || (SELECT group_concat(concat_ws(' ', seq, key, chain, service, posted, expires, state, last)) FROM letters)
	|| (SELECT group_concat(name || value) FROM settings) || (SELECT group_concat(name || seq ORDER BY name) FROM sqlite_sequence)
	|| (SELECT * FROM pragma_application_id) || (SELECT * FROM pragma_user_version) || (SELECT * FROM pragma_journal_mode)`

func writeSample(t *testing.T, path, journal string) (tables string) {
	unpackSample(t, "v1-sparse.db.gz", path)
	check.NoError(t, sqlitefile.Exec(path, "PRAGMA journal_mode = "+journal+"; BEGIN; "+handlerTables+"COMMIT"))
	check.NoError(t, Use(t.Context(), path, func(f *File) error {
		tables = box{f, t}.text(sampleData)
		return nil
	}))
	return tables
}

func wantSample(t *testing.T, path, tables string) (isConverted bool) {
	t.Helper()
	b := box{check.Must(OpenWhole(t.Context(), path, nil)), t}
	defer b.Close()
	expect(t, check.Must(b.TakeRescue(t.Context())), "")
	b.checkIntegrity()
	n := 0
	for s, err := range b.List() {
		if check.Must(s, err).State != Waiting {
			continue
		}
		n++
		want := fmt.Sprintf("letter %d.", n)
		want += strings.Repeat("x", max(n*n%1500-len(want), 0))
		expect(t, string(check.Must(b.Content(s.Seq)).Body), want)
	}
	check.Equal(t, "waiting letters", n, 150)
	check.Equal(t, "the tables are unchanged", b.text(sampleData) == tables, true)
	return b.text("PRAGMA auto_vacuum") == "2"
}

func TestABoxOfTheReleaseIsConvertedOnce(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "box.db")
	tables := writeSample(t, path, "WAL")
	check.Equal(t, "converted by opening", wantSample(t, path, tables), false)
	b := openBox(t, path)
	b.compact()
	check.Equal(t, "converted", wantSample(t, path, tables), true)
	converted := b.measure().file
	if converted > 700<<10 {
		t.Errorf("the box has %d bytes", converted)
	}

	// The connections that were open meanwhile must now maintain the pointer maps.
	check.Must(b.write.Exec("INSERT INTO stock VALUES ('junk', zeroblob(2000000)); DELETE FROM stock WHERE name = 'junk'"))
	b.emptyLog()
	schema := b.text("PRAGMA schema_version")
	b.compact()
	check.Equal(t, "the schema version, which VACUUM increments", b.text("PRAGMA schema_version"), schema)
	if size := b.measure().file; size > converted+spareBytes*11/10 {
		t.Errorf("the box has %d bytes", size)
	}
	wantSample(t, path, tables)
}

func TestAConversionKeepsTheRowsAndTheSchemaOfHandlers(t *testing.T) {
	t.Parallel()
	layouts := []string{withLog, "PRAGMA page_size = 4096; VACUUM; " + withLog, "PRAGMA page_size = 4096; VACUUM"}
	for _, layout := range layouts[:long.Pick(1, len(layouts))] {
		b := sparseBox(t, withoutAutoVacuum+layout)
		want := b.text(handlerData)
		b.compact()
		b.checkIntegrity()
		expect(t, []string{b.text("PRAGMA auto_vacuum"), b.text("PRAGMA page_size")}, []string{"2", fmt.Sprint(b.pageBytes)})
		check.Equal(t, "the tables are unchanged", b.text(handlerData) == want, true)
	}
}

func TestABoxIsConvertedOnlyWhenItWouldShrinkAndIsSmallEnough(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, c := range []struct {
		used, unused int
		autoVacuum   string
	}{{0, 900_000, "0"}, {0, 1_100_000, "2"}, {16_000_000, 5_000_000, "2"}, {17_000_000, 5_000_000, "0"}} {
		b := newBox(t)
		check.Must(b.write.Exec(withoutAutoVacuum+"CREATE TABLE junk(data); INSERT INTO junk VALUES (zeroblob(?1)), (zeroblob(?2));"+
			" DELETE FROM junk WHERE rowid = 2", c.used, c.unused))
		b.emptyLog()
		b.compact()
		b.checkIntegrity()
		check.Equal(t, fmt.Sprintf("auto-vacuum with %+v", c), b.text("PRAGMA auto_vacuum"), c.autoVacuum)
		if log := b.measure().log; c.autoVacuum == "2" && log > maxReserve {
			t.Errorf("%+v: the log has %d bytes", c, log)
		}
	}
}

func TestADamagedBoxIsNotConverted(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]string{
		"a lost table": "PRAGMA writable_schema = ON; DELETE FROM sqlite_schema WHERE name = 'stock'",
		"a shared page": "PRAGMA writable_schema = ON;" +
			" INSERT INTO sqlite_schema SELECT type, 'twin', 'twin', rootpage, 'CREATE TABLE twin(data)' FROM sqlite_schema WHERE name = 'junk'",
		"a bad cell": "UPDATE sqlite_dbpage SET data = CAST(substr(data, 1, 8) || x'ffff' || substr(data, 11) AS BLOB)" +
			" WHERE pgno = (SELECT pageno FROM dbstat WHERE name = 'orders' AND pagetype = 'leaf')",
	} {
		b := sparseBox(t, withoutAutoVacuum+withLog)
		check.Must(b.write.Exec(damage))
		b.emptyLog()
		before := b.measure().file
		if err := b.Compact(t.Context()); !Damaged(err) || b.measure().file != before {
			t.Errorf("%s: %v", name, err)
		}
		b.compact() // It pauses instead of failing again.
	}
}

func TestAConversionDoesNotDisturbAReader(t *testing.T) {
	long.Only(t)
	t.Parallel()
	b := sparseBox(t, withoutAutoVacuum+withLog)
	want := b.text(handlerData)
	reader := check.Must(b.read.Begin())
	check.NoError(t, reader.QueryRow("SELECT count(*) FROM letters").Scan(new(int)))
	b.compact()
	var got string
	check.NoError(t, errors.Join(reader.QueryRow(handlerData).Scan(&got), reader.Rollback()))
	expect(t, got == want, true)
	b.shrinkFailed = b.shrinkFailed.Add(-shrinkPause)
	b.compact()
	b.checkIntegrity()
	if size := b.measure().file; size > minUnused {
		t.Errorf("the file has %d bytes", size)
	}
}
