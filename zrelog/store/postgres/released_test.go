package postgres_test

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/postgres"
)

// See testdata/README.md.
func TestReleasedLogs(t *testing.T) {
	for name, ofReader := range map[string]error{"v1.sql": store.ErrReadOnly, "v2.sql": nil} {
		t.Run(name, func(t *testing.T) {
			dsn := server(t)
			dump, err := os.ReadFile("testdata/" + name)
			if err != nil {
				t.Fatal(err)
			}
			dsn += " dbname=" + create(t, dsn, "DATABASE", "")
			plain(t, dsn, string(dump))
			reader, err := postgres.Open(t.Context(), dsn, postgres.Options{ReadOnly: true})
			if err == nil {
				reader.Close()
			}
			if !errors.Is(err, ofReader) {
				t.Errorf("a reader gets %v, want %v", err, ofReader)
			}
			useReleased(t, open(t, dsn, postgres.Options{Existing: true}))
		})
	}
}

func useReleased(t *testing.T, s *postgres.Store) {
	ann := zre.ID{1}
	later := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	page, err := s.Query(t.Context(), store.Filter{Text: "grüße"})
	if err != nil || len(page.Entries) != 1 {
		t.Fatalf("got %+v, %v", page, err)
	}
	if e := page.Entries[0]; e.Node != ann || e.Name != "ann" || !e.Cut || !e.Replayed || e.Attrs["door"] != "open" {
		t.Errorf("the text is %+v", e)
	}
	snap, err := s.Snapshot(t.Context(), later)
	if err != nil || len(snap.Nodes) != 2 || snap.Nodes[1].Name != "bob" || len(snap.Nodes[1].Groups) != 1 {
		t.Errorf("got %+v, %v", snap, err)
	}
	if err := s.Append(t.Context(), []zrelog.Record{{Node: ann, Name: "ann", Run: 7, Seq: 5, Time: later.UnixNano()}}); err != nil {
		t.Fatal(err)
	}
	if st, err := s.Stats(t.Context()); err != nil || st.Nodes[ann] != 5 || st.Lost != 12 {
		t.Errorf("got %+v, %v", st, err)
	}
	// Pruning by size needs the table that version 2 has added.
	if n, err := s.Prune(t.Context(), store.Retention{Bytes: 1}); err != nil || n != 5 {
		t.Errorf("removed %d: %v", n, err)
	}
}
