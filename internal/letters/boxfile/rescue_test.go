package boxfile

import (
	"bytes"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// A snapshot holds the files of a box by their suffix, and the bodies of its pending letters by their key.
type snapshot struct {
	files   map[string][]byte
	pending map[string][]byte
}

// fill posts letters of various sizes, some of which span several pages.
func (s *snapshot) fill(b box, random *rand.Rand, count int) {
	b.commit(func(tx *Tx) (err error) {
		for range count {
			body := make([]byte, []int{20, 200, 1200}[random.IntN(3)]+random.IntN(100))
			for i := range body {
				body[i] = byte(1 + random.IntN(255))
			}
			key := fmt.Sprintf("%016x-1", random.Uint64())
			s.pending[key] = body
			err = errors.Join(err, tx.Insert(&Letter{Key: key, Chain: "c", Service: "print", Body: body}))
		}
		return err
	})
}

// takeSnapshot copies a box as a crash would leave it: closed, or with the given companion file.
func takeSnapshot(t *testing.T, companion string, count int) *snapshot {
	s := &snapshot{files: map[string][]byte{}, pending: map[string][]byte{}}
	random := rand.New(rand.NewPCG(1, 2))
	path := filepath.Join(t.TempDir(), "box.db")
	b := box{check.Must(Open(t.Context(), path, nil)), t}
	check.Must(b.NodeID(ann))
	s.fill(b, random, count)
	check.NoError(t, b.Close())
	switch companion {
	case "-wal":
		s.fill(openBox(t, path), random, 3)
	case "-journal": // A small cache makes SQLite change the file before the commit.
		db := check.Must(sql.Open("sqlite", path))
		defer db.Close()
		db.SetMaxOpenConns(1)
		check.Must(db.Exec("PRAGMA journal_mode = DELETE; PRAGMA cache_size = 1; BEGIN; UPDATE letters SET body = zeroblob(size) WHERE seq % 3 = 0"))
	}
	for _, suffix := range []string{"", companion} {
		s.files[suffix] = check.Must(os.ReadFile(path + suffix))
	}
	return s
}

// write writes the snapshot to a new directory, with other content in the database.
func (s *snapshot) write(t *testing.T, database []byte) (path string) {
	path = filepath.Join(t.TempDir(), "box.db")
	for suffix, content := range s.files {
		check.NoError(t, os.WriteFile(path+suffix, content, 0o600))
	}
	check.NoError(t, os.WriteFile(path, database, 0o600))
	return path
}

// recovered opens a box as its owner, and counts its pending letters by whether they are in the snapshot.
func (s *snapshot) recovered(t *testing.T, path string) (intact, invented int, id zre.ID) {
	t.Helper()
	_ = Use(t.Context(), path, func(*File) error { return nil }) // Another program must not hide the damage.
	f, err := OpenWhole(t.Context(), path, nil)
	check.NoError(t, err)
	defer f.Close()
	for l, err := range f.List() {
		check.NoError(t, err)
		want, isKnown := s.pending[l.Key]
		if isKnown && bytes.Equal(check.Must(f.Content(l.Seq)).Body, want) && l.Service == "print" {
			intact++
		} else if Waits(l.State) {
			invented++
		}
	}
	return intact, invented, check.Must(f.NodeID(eve))
}

func TestATruncatedBoxKeepsItsIntactLetters(t *testing.T) {
	for companion, cuts := range map[string]int{"": long.Pick(4, 100), "-wal": long.Pick(4, 50), "-journal": long.Pick(4, 50)} {
		t.Run("box"+companion, func(t *testing.T) {
			t.Parallel()
			s := takeSnapshot(t, companion, 16)
			whole := s.files[""]
			random := rand.New(rand.NewPCG(3, uint64(cuts)))
			for i := range cuts {
				size := 100 + random.IntN(len(whole)-100)
				switch i % 4 {
				case 0:
					size = max(size&^511, 512)
				case 1:
					size = len(whole) - 1 - random.IntN(1024)
				}
				intact, invented, id := s.recovered(t, s.write(t, whole[:size]))
				zeroed := append(bytes.Clone(whole[:size]), make([]byte, len(whole)-size)...)
				least, _, zeroedID := s.recovered(t, s.write(t, zeroed))
				if invented > 0 {
					t.Errorf("%d of %d bytes: %d letters are invented", size, len(whole), invented)
				}
				if intact < least {
					t.Errorf("%d of %d bytes: %d letters are left, but %d if the rest is zeroed", size, len(whole), intact, least)
				}
				if id != ann && (zeroedID == ann || size > len(whole)/2) {
					t.Errorf("%d of %d bytes: the ID is lost", size, len(whole))
				}
			}
		})
	}
}

// The filler that a rescue appends must not be needed to reach the size in the header.
func TestABoxThatLostMoreThanTheLargestPageKeepsTheRest(t *testing.T) {
	const letters = 400
	s := takeSnapshot(t, "", letters)
	whole := s.files[""]
	size := len(whole) - largestPage*3/2
	intact, invented, id := s.recovered(t, s.write(t, whole[:size]))
	if least := letters * size / len(whole) * 3 / 4; intact < least {
		t.Errorf("%d of %d bytes: %d letters are left, want at least %d", size, len(whole), intact, least)
	}
	check.Equal(t, "invented letters", invented, 0)
	check.Equal(t, "ID", id, ann)
}

func TestAWholeBoxIsNotRescuedAfterACrash(t *testing.T) {
	for _, companion := range []string{"-wal", "-journal"} {
		s := takeSnapshot(t, companion, 16)
		path := s.write(t, s.files[""])
		intact, _, _ := s.recovered(t, path)
		check.Equal(t, "letters with "+companion, intact, len(s.pending))
		check.Equal(t, "copies with "+companion, len(check.Must(filepath.Glob(path+".damaged*"))), 0)
	}
}

// Any page may be the one that leads to most letters, or a part of one letter.
func TestALostPageCostsOnlyItsOwnLetters(t *testing.T) {
	t.Parallel()
	s := takeSnapshot(t, "", 150)
	db := check.Must(sql.Open("sqlite", s.write(t, s.files[""])))
	defer db.Close()
	for _, kind := range []string{"pagetype = 'internal' AND path = '/'", "pagetype = 'internal' AND path <> '/'", "path LIKE '%+000000'"} {
		var page int
		check.NoError(t, db.QueryRow("SELECT pageno FROM dbstat WHERE name = 'letters' AND "+kind).Scan(&page))
		damaged := bytes.Clone(s.files[""])
		clear(damaged[(page-1)*512 : page*512])
		intact, invented, _ := s.recovered(t, s.write(t, damaged))
		if intact < len(s.pending)-1 || invented > 0 {
			t.Errorf("without a page with %s, %d letters are left, and %d are invented", kind, intact, invented)
		}
	}
}

// SQLite reads such a box without an error, but can no longer discard the body of a large letter.
func TestABoxWithALostPointerMapIsRescued(t *testing.T) {
	t.Parallel()
	s := takeSnapshot(t, "", 150)
	const stride = 512/5 + 1
	pages := len(s.files[""]) / 512
	lastMap := (pages-2)/stride*stride + 2
	lastEntry := (lastMap-1)*512 + (pages-lastMap-1)*5
	for name, damage := range map[string]func(data []byte){
		"the first map":  func(data []byte) { clear(data[512:1024]) },
		"the first type": func(data []byte) { data[512] = 6 },
		"the last type":  func(data []byte) { data[lastEntry] = 0 },
	} {
		damaged := bytes.Clone(s.files[""])
		damage(damaged)
		path := s.write(t, damaged)
		intact, invented, id := s.recovered(t, path)
		check.Equal(t, "the letters and the ID without "+name, []any{intact, invented, id}, []any{len(s.pending), 0, ann})
		b := openBox(t, path)
		check.Must(b.write.Exec("UPDATE letters SET body = NULL"))
		b.checkIntegrity()
		expect(t, b.text("PRAGMA auto_vacuum"), "2")
	}
}

func TestARescueRevivesNoLetterIfTheFreeListIsLost(t *testing.T) {
	s := takeSnapshot(t, "", 150)
	s.edit(t, `DELETE FROM letters WHERE seq < 100;
		UPDATE sqlite_dbpage SET data = zeroblob(512) WHERE pgno = (SELECT rootpage FROM sqlite_schema WHERE name = 'letters')`)
	damaged := s.files[""]
	trunk := binary.BigEndian.Uint32(damaged[32:])
	clear(damaged[(trunk-1)*512 : trunk*512])
	intact, invented, _ := s.recovered(t, s.write(t, damaged))
	check.Equal(t, "the letters that are left", intact+invented, 0)
}

// edit changes the snapshot with SQL.
func (s *snapshot) edit(t *testing.T, script string) {
	path := s.write(t, s.files[""])
	db := check.Must(sql.Open("sqlite", path))
	check.Must(db.Exec(script))
	check.NoError(t, db.Close())
	s.files[""] = check.Must(os.ReadFile(path))
}

func (s *snapshot) writeShort(t *testing.T) string {
	return s.write(t, s.files[""][:len(s.files[""])-512])
}

func TestARescueRevivesNoDeletedLetter(t *testing.T) {
	s := takeSnapshot(t, "", 150)
	s.edit(t, "DELETE FROM letters WHERE seq < 100")
	if intact, _, _ := s.recovered(t, s.writeShort(t)); intact < 45 || intact > 51 {
		t.Errorf("%d of 51 letters are left", intact)
	}
}

func TestARescueFindsLettersAmongFreePages(t *testing.T) {
	s := takeSnapshot(t, "", 150)
	s.edit(t, `DELETE FROM letters WHERE seq < 100;
		UPDATE sqlite_dbpage SET data = zeroblob(512) WHERE pgno = (SELECT rootpage FROM sqlite_schema WHERE name = 'letters')`)
	if intact, invented, _ := s.recovered(t, s.write(t, s.files[""])); intact != 51 || invented != 0 {
		t.Errorf("%d of 51 letters are left, and %d are invented", intact, invented)
	}
}

func TestARescueKeepsReceiptsAndTheTablesOfHandlers(t *testing.T) {
	s := takeSnapshot(t, "", 0)
	s.edit(t, `CREATE TABLE "my orders"(at DATETIME, note BLOB NOT NULL); CREATE TABLE my_audit(n);
		CREATE TRIGGER my_count AFTER INSERT ON "my orders" BEGIN INSERT INTO my_audit VALUES (1); END;
		INSERT INTO "my orders" VALUES ('2026-01-02 03:04:05', x'');
		WITH RECURSIVE n(i) AS (VALUES (0) UNION SELECT i + 1 FROM n WHERE i < 199)
		INSERT INTO lanes SELECT format('%08x%024x', i * 2654435761 % (1 << 32), i), 7, 1, NULL FROM n`)
	f := check.Must(OpenWhole(t.Context(), s.writeShort(t), nil))
	defer f.Close()
	if lanes, _, err := f.Lanes(); lanes < 180 || err != nil {
		t.Errorf("%d of 200 receipts are left: %v", lanes, err)
	}
	var got string
	check.NoError(t, f.read.QueryRow(`SELECT at || ', ' || (SELECT count(*) FROM my_audit) || ', ' ||
		(SELECT count(*) FROM sqlite_schema WHERE type = 'trigger') FROM "my orders"`).Scan(&got))
	check.Equal(t, "the order, its audit rows and the triggers", got, "2026-01-02 03:04:05, 1, 1")
}

// A rescue runs the statements of the schema, even those that SQLite rejects when it opens the file.
func TestAnInvalidSchemaCostsNoLettersAndCreatesNoOtherFile(t *testing.T) {
	dir := t.TempDir()
	s := takeSnapshot(t, "", 16)
	s.edit(t, fmt.Sprintf(`CREATE TABLE extra(n); PRAGMA writable_schema = 1;
		UPDATE sqlite_schema SET sql = sql || '; ATTACH ''%s'' AS other; CREATE TABLE other.planted(n)' WHERE name = 'extra';
		INSERT INTO extra VALUES (randomblob(8000))`, filepath.Join(dir, "other")))
	if intact, _, _ := s.recovered(t, s.writeShort(t)); intact != len(s.pending) {
		t.Errorf("%d of %d letters are left", intact, len(s.pending))
	}
	check.Equal(t, "other files", len(check.Must(os.ReadDir(dir))), 0)
}

func TestAShortFileThatIsNotOursStaysUntouched(t *testing.T) {
	for script, want := range map[string]string{"PRAGMA user_version = 9": "newer", "PRAGMA application_id = 1": "another program"} {
		s := takeSnapshot(t, "", 16)
		s.edit(t, script)
		path := s.writeShort(t)
		before := check.Must(os.ReadFile(path))
		if _, err := OpenWhole(t.Context(), path, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("after %s: %v", script, err)
		}
		check.Equal(t, "the file is unchanged", bytes.Equal(check.Must(os.ReadFile(path)), before), true)
		check.Equal(t, "the other files", check.Must(filepath.Glob(path+".*")), []string{path + ".lock"})
	}
}

func TestReclaimReplacesOnlyWhatIsNotADatabase(t *testing.T) {
	s := takeSnapshot(t, "", 3)
	check.Equal(t, "the report on a whole box", Reclaim(s.write(t, s.files[""])), "")
	s.edit(t, "PRAGMA user_version = 9")
	check.Equal(t, "the report on a newer box", Reclaim(s.write(t, s.files[""])), "")

	garbage := bytes.Repeat([]byte("garbage "), 300)
	path := s.write(t, garbage)
	check.Equal(t, "the report on garbage", Reclaim(path), "0 pending letters were recovered, and the box has lost its ID")
	check.Equal(t, "the damaged copy", check.Must(os.ReadFile(path+".damaged")), garbage)
	check.Must(openBox(t, path).NodeID(ann))
}

func TestAnInterruptedRescueLosesNothing(t *testing.T) {
	s := takeSnapshot(t, "-wal", 16)
	short := s.files[""][:len(s.files[""])*3/4]
	want, _, _ := s.recovered(t, s.write(t, short))
	for step, finish := range map[string]func(path string) error{
		"while copying": func(path string) error {
			return os.Rename(filepath.Join(path+formats.RescueSuffix, rescuedName), filepath.Join(path+formats.RescueSuffix, "new"))
		},
		"after copying":        func(string) error { return nil },
		"after moving the log": func(path string) error { return os.Rename(path+"-wal", path+".damaged-wal") },
		"after moving the box": func(path string) error {
			_, err := disk.SetAside(disk.OS, path)
			return err
		},
	} {
		path := s.write(t, short)
		check.NoError(t, salvage(path))
		check.NoError(t, finish(path))
		if _, err := Open(t.Context(), path, nil); !Damaged(err) {
			t.Errorf("%s, another program gets %v", step, err)
		}
		intact, _, id := s.recovered(t, path)
		check.Equal(t, "letters "+step, intact, want)
		check.Equal(t, "ID "+step, id, ann)
		check.Equal(t, "the damaged copy "+step, bytes.Equal(check.Must(os.ReadFile(path+".damaged")), short), true)
	}
}
