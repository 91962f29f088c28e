package page

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/story"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// watchedStore calls onLoad when the page starts to load a period.
type watchedStore struct {
	store.Store
	onLoad func()
}

func (s watchedStore) Snapshot(ctx context.Context, at time.Time) (store.Snapshot, error) {
	s.onLoad()
	return s.Store.Snapshot(ctx, at)
}

// lines returns the number of log lines in the story.
func (s *site) lines() (count int64) {
	err := s.page.history.span(s.t.Context(), now, now, func(p *period) {
		told := p.story
		for _, row := range told.Rows() {
			if row.Kind == story.Line {
				count += row.Lines
			}
		}
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return count
}

func TestRecordsAreStoredWhileThePageLoads(t *testing.T) {
	s := serve(t, Options{})
	loads := 0
	s.page.history.opt.Store = watchedStore{s.store, func() {
		loads++
		s.add(2*time.Second, 1, zrelog.Record{Text: "during"}) // would deadlock if it waited for the load
	}}
	s.lines()
	s.add(time.Second, 1, zrelog.Record{Text: "after"})
	if lines := s.lines(); lines != 2 || loads != 1 {
		t.Errorf("%d lines after %d loads, want 2 after 1", lines, loads)
	}
}

func TestAFullBacklogIsReplacedByALoad(t *testing.T) {
	s := serve(t, Options{})
	s.lines()
	flood := []zrelog.Record{{Node: id(1), Event: zrelog.Text, Text: strings.Repeat("x", zrelog.MaxText)}}
	for range maxBacklogBytes / zrelog.MaxText {
		s.page.Stored(flood)
	}
	s.add(time.Second, 1, zrelog.Record{Text: "the only line in the store"})
	if held := len(s.page.history.live.backlog.arrivals); held != 0 {
		t.Errorf("the backlog holds %d changes", held)
	}
	if lines := s.lines(); lines != 1 {
		t.Errorf("%d lines, want 1", lines)
	}
}
