package sqlite_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// withLines returns a log of the given lines, whose sequence numbers are their indexes.
func withLines(t *testing.T, lines []zrelog.Record) store.Store {
	s := open(t)
	begin := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for i := range lines {
		r := &lines[i]
		r.Time = begin.Add(time.Duration(i) * time.Millisecond).UnixNano()
		r.Received, r.Node, r.Run, r.Seq, r.Event, r.Level = r.Time, zre.ID{1}, 1, uint64(i), zrelog.Text, zrelog.Info
	}
	check.NoError(t, s.Append(t.Context(), lines))
	return s
}

func numbersOf(page store.Page) string {
	var all []string
	for _, e := range page.Entries {
		all = append(all, fmt.Sprint(e.Seq))
	}
	return strings.Join(all, " ")
}

func TestSearchFindsWhatWasTyped(t *testing.T) {
	s := withLines(t, []zrelog.Record{
		0: {Text: "dial tcp://10.0.0.7:5670"},
		1: {Text: "dial 10.7.0.0"},
		2: {Text: "dial 10.0.0.70, attempt 7"},
		3: {Text: `{"msg":"first\nsecond\tthird \u003cb\u003e caf\u00e9 \u001b[31mred"}`},
		4: {Text: `C:\new\table\`},
		5: {Attrs: map[string]any{"peer": "db.eu.Example", "body": `one\ntwo`}},
		6: {Attrs: map[string]any{"request": map[string]any{"a": "x", "b": "x", "c": "x", "id": int64(5), "path": "/"}}},
		7: {Text: "eu.db.example 東京都/大阪"},
	})
	for search, want := range map[string]string{
		"10.0.0.7": "0", "10.7.0.0": "1", "10.0.0.7*": "0 2", "10.0.0.7:5670 dial": "0", "10 0 0 7": "0 1 2", "１０.０.０.７": "0",
		"10.0.0.7 10.7.0.0": "", "DB.eu.example": "5", "example,db": "5 7", "大阪/東京": "7",
		"request.id": "6", "request.id:5": "6", "request.id:x": "", "id.request": "",
		"second": "3", "third": "3", "café": "3", "red": "3", `first\nsecond`: "3", "se*": "3", "two": "5",
		"new table": "4", `C:\new\table`: "4",
	} {
		page, err := s.Query(t.Context(), store.Filter{Text: search, Oldest: true})
		check.NoError(t, err)
		check.Equal(t, "the records with "+search, numbersOf(page), want)
	}
}

func TestASearchPagesOverSkippedRecords(t *testing.T) {
	lines := make([]zrelog.Record, 2500)
	for i := range lines {
		lines[i].Text = "10.7.0.0"
		if i%1200 == 10 {
			lines[i].Text = "10.0.0.7"
		}
	}
	s := withLines(t, lines)
	f := store.Filter{Text: "10.0.0.7", Limit: 2}
	page := check.Must(s.Query(t.Context(), f))
	check.Equal(t, "the first page", numbersOf(page), "2410 1210")
	check.Equal(t, "whether another follows it", page.More, true)
	f.After = page.Entries[1].Place
	f.Limit = 1
	page = check.Must(s.Query(t.Context(), f))
	check.Equal(t, "the second page", numbersOf(page), "10")
	check.Equal(t, "whether another follows it", page.More, false)
}
