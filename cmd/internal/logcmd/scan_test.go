package logcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/slowlog"
	"github.com/zyremesh/go-zyre/internal/zrelog/salvage"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
	"github.com/zyremesh/go-zyre/zyre"
)

// numberedLog returns a log whose records are filed at seconds 1 to count. Every tenth has the text "pump".
func numberedLog(t *testing.T, count int) *slowlog.Store {
	t.Helper()
	s := check.Must(sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "mesh.db"), sqlite.Options{}))
	t.Cleanup(func() { check.NoError(t, s.Close()) })
	records := make([]zrelog.Record, count)
	for i := range records {
		records[i] = zrelog.Record{Time: int64(i+1) * 1e9, Node: zyre.ID{1}, Run: 1, Level: zrelog.Info}
		if (i+1)%10 == 0 {
			records[i].Text = "pump"
		}
	}
	check.NoError(t, s.Append(t.Context(), records))
	return &slowlog.Store{Store: s}
}

func secondsInto(all *[]int64) pageFunc {
	return func(entries []store.Entry) error {
		for _, e := range entries {
			*all = append(*all, e.Time/1e9)
		}
		return nil
	}
}

func TestScansContinueAfterATimeout(t *testing.T) {
	s := numberedLog(t, 45)
	f := store.Filter{Text: "pump", Oldest: true}
	for _, s.Step = range []int{0, 1, 7, 10, 25} {
		for limit, want := range map[int]string{
			1: "[10] true, [40] true", 3: "[10 20 30] true, [20 30 40] true",
			4: "[10 20 30 40] false, [10 20 30 40] false", 5: "[10 20 30 40] false, [10 20 30 40] false",
		} {
			var first, last []int64
			hasLater := check.Must(scanFirst(t.Context(), s, f, limit, secondsInto(&first)))
			hasEarlier := check.Must(scanLast(t.Context(), s, f, limit, secondsInto(&last)))
			check.Equal(t, fmt.Sprint("step ", s.Step, ", limit ", limit), fmt.Sprintf("%v %t, %v %t", first, hasLater, last, hasEarlier), want)
		}
	}
}

func TestTheLastRecordsAreSearchedOnce(t *testing.T) {
	const count = store.MaxLimit + 5
	s := numberedLog(t, count)
	for limit, want := range map[int][]string{
		100: {"back"}, store.MaxLimit: {"back"}, store.MaxLimit + 2: {"back", "back", fmt.Sprint("forward to ", count)},
	} {
		var queries []string
		s.Before = func(_ context.Context, f *store.Filter) error {
			queries = append(queries, map[bool]string{false: "back", true: fmt.Sprint("forward to ", f.Until.Unix())}[f.Oldest])
			return nil
		}
		var seconds []int64
		check.Equal(t, "more", check.Must(scanLast(t.Context(), s, store.Filter{}, limit, secondsInto(&seconds))), true)
		check.Equal(t, fmt.Sprint("queries for ", limit), queries, want)
		check.Equal(t, "records", len(seconds), limit)
		for i, second := range seconds {
			if second != int64(count-limit+1+i) {
				t.Fatalf("limit %d: record %d is that of second %d", limit, i, second)
			}
		}
	}
}

func TestAnExportPrintsWhileItSearches(t *testing.T) {
	s := numberedLog(t, 45)
	s.Step = 15
	for _, form := range []recordForm{{json: true}, {csv: true}} {
		var out strings.Builder
		var printed []int
		s.Before = func(context.Context, *store.Filter) error {
			printed = append(printed, strings.Count(out.String(), "pump"))
			return nil
		}
		check.Must(scanFirst(t.Context(), s, store.Filter{Text: "pump", Oldest: true}, 100, form.printer(&out).page))
		check.Equal(t, "records printed before each query", printed, []int{0, 1, 3})

		reader, writer := io.Pipe()
		check.NoError(t, reader.Close())
		_, err := scanFirst(t.Context(), s, store.Filter{Text: "pump"}, 100, form.printer(writer).page)
		check.Equal(t, "a closed pipe ends the search", errors.Is(err, io.ErrClosedPipe), true)
	}
}

var someDamage = []store.Damage{{From: time.Unix(3, 0).UTC(), To: time.Unix(4, 0).UTC(), Records: 2}}

func TestDamageIsReportedAfterTheIntactRecords(t *testing.T) {
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	var out strings.Builder
	err := (&storeFlags{db: storedLog(t)}).reading(cmd, func(ctx context.Context, s *salvage.Store) error {
		s.Store = &slowlog.Store{Store: s.Store, Damaged: someDamage}
		trace := check.Must(newTrace(ctx, s, store.Filter{}, []string{"alice", "bob"}))
		check.Equal(t, "lines of the trace", len(trace.lines), 2)
		_, err := foldLog(ctx, s, store.Filter{}, 100, false, &out)
		return err
	})
	check.Equal(t, "the last row is printed", strings.Contains(out.String(), "the next day"), true)
	check.Equal(t, "the error", fmt.Sprint(err), store.DamageError(someDamage).Error())
}

func TestAnIncompleteExportReplacesNoFile(t *testing.T) {
	s := numberedLog(t, 45)
	s.Damaged = someDamage
	path := filepath.Join(t.TempDir(), "mesh.jsonl")
	export := func(f store.Filter) error {
		return exportFile(t.Context(), &salvage.Store{Store: s}, f, recordForm{json: true}, path)
	}
	lines := func() int { return strings.Count(string(check.Must(os.ReadFile(path))), "\n") }
	check.NoError(t, export(store.Filter{}))
	check.Equal(t, "salvaged records", lines(), 45)
	err := export(store.Filter{Text: "pump"})
	check.Equal(t, "the advice", strings.Contains(fmt.Sprint(err), "choose a new file name"), true)
	check.Equal(t, "records after a refusal", lines(), 45)
	check.NoError(t, export(store.Filter{Since: time.Unix(41, 0)}))
	check.Equal(t, "records of a complete export", lines(), 5)
}
