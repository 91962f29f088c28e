package sqlite

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// A scan has several statements open, and canceling it ends their transaction on another goroutine.
func TestAScanCanBeCanceledAtAnyTime(t *testing.T) {
	t.Parallel()
	rows := numbered(0, 100)
	for i := range rows {
		rows[i].Attrs = map[string]any{"a": true}
	}
	s := check.Must(Open(t.Context(), CreateVersion3(t, rows), Options{Existing: true}))
	defer s.Close()
	for n := range 100 {
		check.NoError(t, s.Append(t.Context(), numbered(n, 1)))
	}
	for n := range 200 {
		ctx, cancel := context.WithTimeout(t.Context(), time.Duration(n)*10*time.Microsecond)
		_, err := s.Query(ctx, store.Filter{Level: zrelog.Info, Not: []string{"line"}})
		cancel()
		if err != nil && !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal(err)
		}
	}
}

func TestATimeoutStopsAfterEachBlock(t *testing.T) {
	t.Parallel()
	path, _ := threeBlocks(t)
	s := check.Must(Open(t.Context(), path, Options{ReadOnly: true}))
	defer s.Close()
	f := store.Filter{Text: "line", Limit: store.MaxLimit, Timeout: -time.Second}
	page := check.Must(s.Query(t.Context(), f))
	check.Equal(t, "records", len(page.Entries), blockRecords)
	check.Equal(t, "how far it has looked", page.Stop.Time, modelStart.Add(199900*time.Millisecond))
	f.After = page.Next()
	check.Equal(t, "the next records", len(check.Must(s.Query(t.Context(), f)).Entries), blockRecords)
}

func TestTheLastRecordOfANodeIsFoundInOverlappingBlocks(t *testing.T) {
	t.Parallel()
	s := check.Must(Open(t.Context(), filepath.Join(t.TempDir(), "log.db"), Options{}))
	defer s.Close()
	const quiet, busy = 1, 2
	for _, seconds := range [][2]int64{{1, 9}, {3, 8}, {2, 7}} {
		var batch []zrelog.Record
		for i, node := range []byte{quiet, busy} {
			at := modelStart.UnixNano() + seconds[i]*int64(time.Second)
			batch = append(batch, zrelog.Record{Time: at, Received: at, Node: zre.ID{node}, Seq: uint64(seconds[i])})
		}
		check.NoError(t, s.Append(t.Context(), batch))
		check.NoError(t, s.sealAll(t.Context()))
	}
	last := map[byte]uint64{}
	check.NoError(t, s.view(t.Context(), func(v view) error {
		return presences{v, modelStart.Add(8 * time.Second).UnixMicro()}.Last(t.Context(), []int64{1, 2}, func(e *store.Entry) { last[e.Node[0]] = e.Seq })
	}))
	check.Equal(t, "the last records", last, map[byte]uint64{quiet: 3, busy: 8})
}
