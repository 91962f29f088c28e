package sqlite_test

import (
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// old unpacks a file of an earlier version. v1.db and v2.db have 40 records of one node,
// from the first second of 2026 on, with one ENTER, one GAP of 12 and one JOIN.
func old(t *testing.T, name string) (path string) {
	t.Helper()
	in, err := os.Open(filepath.Join("testdata", name+".gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	unpacked, err := gzip.NewReader(in)
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestOldFileIsMigrated(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"v1.db", "v2.db"} {
		t.Run(name, func(t *testing.T) { upToDate(t, old(t, name)) })
	}
}

func upToDate(t *testing.T, path string) {
	if _, err := sqlite.Open(t.Context(), path, sqlite.Options{ReadOnly: true}); !errors.Is(err, store.ErrReadOnly) {
		t.Errorf("a reader, who cannot change it: %v", err)
	}
	s := openFile(t, path, sqlite.Options{Existing: true})
	st, err := s.Stats(t.Context())
	if err != nil || st.Records != 40 || st.Lost != 12 || st.Nodes[zre.ID{1}] != 40 || st.Levels[zrelog.Warning] != 1 || st.Events[zrelog.Enter] != 1 {
		t.Errorf("%+v, %v", st, err)
	}
	year := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	if page, err := s.Query(t.Context(), store.Filter{Text: "log room", Since: year, Until: year.Add(11 * time.Second)}); err != nil || len(page.Entries) != 9 {
		t.Errorf("found %d: %v", len(page.Entries), err)
	}
	if n, err := s.Prune(t.Context(), store.Retention{Keep: 30 * time.Second, Now: year.Add(41 * time.Second)}); err != nil || n == 0 || n > 12 {
		t.Errorf("removed %d: %v", n, err)
	} else if err := s.Append(t.Context(), lines(int(n))); err != nil {
		t.Error(err)
	}
	more := lines(1)
	more[0].Time = year.Add(time.Hour).UnixNano()
	if err := s.Append(t.Context(), more); err != nil {
		t.Error(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = openFile(t, path, sqlite.Options{ReadOnly: true})
	if st, err := s.Stats(t.Context()); err != nil || st.Records != 41 || !st.Newest.Equal(year.Add(time.Hour)) {
		t.Errorf("opened again: %+v, %v", st, err)
	}
}

func TestOldFilesHaveTheSameRecordsAfterTheirUpgrade(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"v1.db", "v2.db", "v3.db"} {
		path := old(t, name)
		reader := openFile(t, path, sqlite.Options{Existing: true})
		want := sqlite.Entries(t, reader)
		stats := check.Must(reader.Stats(t.Context()))
		snapshot := check.Must(reader.Snapshot(t.Context(), stats.Newest))
		s := openFile(t, path, sqlite.Options{})
		check.Equal(t, name+" during the upgrade", sqlite.Entries(t, reader), want)
		s.AwaitUpgrade()
		check.Equal(t, name+" afterwards", sqlite.Entries(t, reader), want)
		check.Equal(t, "its records", check.Must(s.Stats(t.Context())).Nodes, stats.Nodes)
		check.Equal(t, "its snapshot", check.Must(s.Snapshot(t.Context(), stats.Newest)), snapshot)
	}
}

// Earlier releases have indexed texts without normalization, which a scan ignores. v3.db has
// "日本語テスト", "cafe\u0301 closed" and "café open".
func TestWordsInOldFilesAreFound(t *testing.T) {
	s := openFile(t, old(t, "v3.db"), sqlite.Options{ReadOnly: true})
	for text, want := range map[string]int{"日本語テスト": 1, "日本語": 1, "café": 2, "cafe\u0301": 2, "CAFÉ open": 1, "caf*": 2, "cafe": 2, "plain": 1} {
		if page, err := s.Query(t.Context(), store.Filter{Text: text}); err != nil || len(page.Entries) != want {
			t.Errorf("%q finds %d, want %d: %v", text, len(page.Entries), want, err)
		}
	}
}
