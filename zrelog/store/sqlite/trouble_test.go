package sqlite_test

import (
	"bytes"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// lines returns n records with texts of some length.
func lines(n int) []zrelog.Record {
	var all []zrelog.Record
	for i := range n {
		all = append(all, zrelog.Record{
			Time: int64(i+1) * int64(time.Second), Node: zre.ID{1}, Name: "a", Level: zrelog.Info, Seq: uint64(i + 1),
			Text: fmt.Sprintf("line %d of a log that takes some room, %x", i, i*i*2654435),
		})
	}
	return all
}

// plain runs SQL on a file that is not open.
func plain(t *testing.T, path string, statements ...string) {
	t.Helper()
	db, err := sql.Open("sqlite", path)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, s := range statements {
		if _, err := db.Exec(s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
}

// stored creates a log with n records, and closes it.
func stored(t *testing.T, n int) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "log.db")
	s := openFile(t, path, sqlite.Options{})
	if err := errors.Join(s.Append(t.Context(), lines(n)), s.Close()); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestOpenRejectsADatabaseThatIsNotALog(t *testing.T) {
	dir := t.TempDir()
	file := func(name, content string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	other := filepath.Join(dir, "other.db")
	plain(t, other, "CREATE TABLE recipes(id)")
	newer := stored(t, 1)
	plain(t, newer, "PRAGMA user_version = 99")
	for _, c := range []struct {
		path string
		o    sqlite.Options
		want error
	}{
		{filepath.Join(dir, "none.db"), sqlite.Options{Existing: true}, store.ErrMissing},
		{filepath.Join(dir, "none.db"), sqlite.Options{ReadOnly: true}, store.ErrMissing},
		{file("notes.txt", strings.Repeat("buy milk\n", 200)), sqlite.Options{}, store.ErrForeign},
		{file("notes2.txt", strings.Repeat("buy milk\n", 200)), sqlite.Options{ReadOnly: true}, store.ErrForeign},
		{file("empty.db", ""), sqlite.Options{Existing: true}, store.ErrForeign},
		{file("empty2.db", ""), sqlite.Options{ReadOnly: true}, store.ErrForeign},
		{other, sqlite.Options{}, store.ErrForeign},
		{other, sqlite.Options{ReadOnly: true}, store.ErrForeign},
		{newer, sqlite.Options{}, store.ErrNewer},
		{newer, sqlite.Options{ReadOnly: true}, store.ErrNewer},
	} {
		before, _ := os.ReadFile(c.path)
		_, err := sqlite.Open(t.Context(), c.path, c.o)
		if !errors.Is(err, c.want) || !strings.Contains(err.Error(), c.path) {
			t.Errorf("%s, %+v: %v, want %v", c.path, c.o, err, c.want)
		}
		if after, _ := os.ReadFile(c.path); !bytes.Equal(before, after) {
			t.Errorf("%s has changed", c.path)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "none.db")); err == nil {
		t.Error("a file was made that was to exist")
	}
	if _, err := sqlite.Open(t.Context(), filepath.Join(dir, "no", "folder.db"), sqlite.Options{}); err == nil {
		t.Error("Open succeeded in a directory that does not exist")
	}
}

func TestCorruptionIsReported(t *testing.T) {
	t.Parallel()
	path := stored(t, 3000)
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for at := 3 * 4096; at+4096 < len(b); at += 4096 {
		copy(b[at:], bytes.Repeat([]byte{0xA5}, 2000))
	}
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, o := range []sqlite.Options{{ReadOnly: true}, {}} {
		s := openFile(t, path, o)
		var last error
		for _, last = range store.All(t.Context(), s, store.Filter{}) {
		}
		if !errors.Is(last, store.ErrCorrupt) {
			t.Errorf("%+v: query: %v", o, last)
		}
		if err := s.Append(t.Context(), lines(10)); !o.ReadOnly && err != nil {
			t.Errorf("%+v: append: %v", o, err)
		}
	}
}

func TestFullDiskLosesNothing(t *testing.T) {
	t.Parallel()
	s := open(t)
	if err := s.Append(t.Context(), lines(500)); err != nil {
		t.Fatal(err)
	}
	s.Bound(t, 120)
	var err error
	stored := int64(500)
	for ; err == nil; stored += 500 {
		if stored > 100_000 {
			t.Fatal("never full")
		}
		batch := lines(500)
		for i := range batch {
			batch[i].Time += stored * int64(time.Second)
		}
		if err = s.Append(t.Context(), batch); err != nil {
			break
		}
	}
	if !errors.Is(err, store.ErrFull) {
		t.Fatalf("append: %v", err)
	}
	if st, err := s.Stats(t.Context()); err != nil || st.Records != stored {
		t.Errorf("%d records, want %d: %v", st.Records, stored, err)
	}
	// After the limit is raised, the store accepts records again.
	s.Bound(t, 1<<20)
	if err := s.Append(t.Context(), lines(500)); err != nil {
		t.Errorf("with room again: %v", err)
	}
	if page, err := s.Query(t.Context(), store.Filter{Text: "room", Limit: store.MaxLimit}); err != nil || int64(len(page.Entries)) != min(stored+500, store.MaxLimit) {
		t.Errorf("found %d of %d: %v", len(page.Entries), stored+500, err)
	}
}

func TestReaderBesideWriter(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log.db")
	w := openFile(t, path, sqlite.Options{})
	if err := w.Append(t.Context(), lines(10)); err != nil {
		t.Fatal(err)
	}
	r := openFile(t, path, sqlite.Options{ReadOnly: true})
	for n := 10; n < 40; n += 10 {
		if st, err := r.Stats(t.Context()); err != nil || st.Records != int64(n) {
			t.Errorf("%d records, want %d: %v", st.Records, n, err)
		}
		batch := lines(n + 10)[n:]
		if err := w.Append(t.Context(), batch); err != nil {
			t.Error(err)
		}
	}
	if err := r.Append(t.Context(), lines(1)); !errors.Is(err, store.ErrReadOnly) {
		t.Errorf("append: %v", err)
	}
	if _, err := r.Prune(t.Context(), store.Retention{Before: time.Now()}); !errors.Is(err, store.ErrReadOnly) {
		t.Errorf("prune: %v", err)
	}
}

func TestTwoWritersShareAFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "log.db")
	a, b := openFile(t, path, sqlite.Options{}), openFile(t, path, sqlite.Options{})
	for i := range 20 {
		for _, s := range []*sqlite.Store{a, b} {
			batch := lines(30) // the same microseconds
			for k := range batch {
				batch[k].Node = zre.ID{byte(i)}
			}
			if err := s.Append(t.Context(), batch); err != nil {
				t.Fatal(err)
			}
		}
	}
	if st, err := a.Stats(t.Context()); err != nil || st.Records != 20*2*30 || len(st.Nodes) != 20 {
		t.Errorf("%+v, %v", st, err)
	}
}

func TestFilesAreTidiedUp(t *testing.T) {
	t.Parallel()
	path := stored(t, 100)
	if left, _ := filepath.Glob(path + "-*"); len(left) > 0 {
		t.Errorf("left over: %q", left)
	}
	fi, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	s := openFile(t, path, sqlite.Options{})
	if err := s.Append(t.Context(), lines(5000)); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Prune(t.Context(), store.Retention{Before: time.Unix(1<<40, 0)}); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if now, err := os.Stat(path); err != nil || now.Size() > fi.Size()+64<<10 {
		t.Errorf("an empty log has %d bytes, with 100 records it had %d: %v", now.Size(), fi.Size(), err)
	}
	if runtime.GOOS != "windows" && fi.Mode().Perm()&0o077 != 0 {
		t.Errorf("mode %v: others can read it", fi.Mode())
	}
}
