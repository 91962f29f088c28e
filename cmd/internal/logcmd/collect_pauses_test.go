package logcmd

import (
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/logpause"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

func TestPausesAreStored(t *testing.T) {
	s, err := sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "log.db"), sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	start := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	woken := start.Add(time.Minute)
	again := start.Add(time.Hour)
	log := slog.New(slog.NewTextHandler(t.Output(), nil))
	markStart(t.Context(), s, start, log) // an empty log has no pause
	for _, now := range []time.Time{start.Add(time.Second), woken} {
		if err := markSleep(t.Context(), s, nil, start, now); err != nil {
			t.Fatal(err)
		}
	}
	markStart(t.Context(), s, again, log)
	stored, err := s.Query(t.Context(), store.Filter{Oldest: true})
	if err != nil {
		t.Fatal(err)
	}
	var got []logpause.Pause
	for i := range stored.Entries {
		e := &stored.Entries[i]
		p, _ := logpause.Parse(e.Node, e.Received, e.Text, e.Attrs)
		got = append(got, p)
	}
	want := []logpause.Pause{{From: start.UnixNano(), To: woken.UnixNano()}, {From: woken.UnixNano(), To: again.UnixNano(), Started: true}}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
