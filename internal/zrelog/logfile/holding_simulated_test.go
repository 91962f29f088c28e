package logfile

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// batchStore notes the size of each batch.
type batchStore struct {
	store.Store
	batches chan int
	err     error
}

func (s *batchStore) Append(_ context.Context, records []zrelog.Record) error {
	if s.err == nil {
		s.batches <- len(records)
	}
	return s.err
}

func (s *batchStore) Query(context.Context, store.Filter) (store.Page, error) {
	return store.Page{}, nil
}

func (s *batchStore) Last(context.Context, zre.ID, int64) (uint64, error) { return 1, nil }
func (s *batchStore) Close() error                                        { return nil }

// reportOf returns one record of the same node.
func reportOf(event zrelog.Event, seq uint64) []zrelog.Record {
	now := time.Now().UnixNano()
	return []zrelog.Record{{Node: zre.ID{1}, Run: 1, Seq: seq, Time: now, Received: now, Level: zrelog.Info, Event: event}}
}

func TestFlushTriggersForBatchedStatus(t *testing.T) {
	status := reportOf(zrelog.Status, 3)
	large := slices.Repeat(status, 64)
	for i := range large {
		large[i].Text = strings.Repeat("x", maxHeld/64)
	}
	ctx := context.Background()
	for name, c := range map[string]struct {
		then func(h *holdingStore, disk *batchStore) error
		want int // size of the batch; 0 for none
	}{
		"another status": {func(h *holdingStore, _ *batchStore) error { return h.Append(ctx, status) }, 0},
		"a line":         {func(h *holdingStore, _ *batchStore) error { return h.Append(ctx, reportOf(zrelog.Text, 3)) }, 2},
		"too many":       {func(h *holdingStore, _ *batchStore) error { return h.Append(ctx, large) }, 65},
		"the end":        {func(h *holdingStore, _ *batchStore) error { return h.Close() }, 1},
		"time":           {func(*holdingStore, *batchStore) error { return clock.Sleep(ctx, holdTime) }, 1},
		"a move": {func(h *holdingStore, _ *batchStore) error {
			return errors.Join(os.Remove(h.path), h.Append(ctx, status))
		}, 2},
		"a query":       {func(h *holdingStore, _ *batchStore) error { return query(h, zrelog.Status) }, 1},
		"another query": {func(h *holdingStore, _ *batchStore) error { return query(h, zrelog.Enter) }, 0},
		"a full disk": {func(h *holdingStore, disk *batchStore) error {
			disk.err = store.ErrFull
			h.release()
			if err := h.Append(ctx, status); !errors.Is(err, store.ErrFull) {
				return errors.New("the error of the disk is hidden")
			}
			disk.err = nil
			return h.Append(ctx, status)
		}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h, disk := holdOne(t)
				if err := c.then(h, disk); err != nil {
					t.Fatal(err)
				}
				synctest.Wait()
				disk.batches <- 0
				if got := <-disk.batches; got != c.want {
					t.Errorf("%d records are stored, want %d", got, c.want)
				}
			})
		})
	}
}

func query(s store.Store, event zrelog.Event) error {
	_, err := s.Query(context.Background(), store.Filter{Events: []zrelog.Event{event}})
	return err
}

// holdOne returns a store that holds one STATUS.
func holdOne(t *testing.T) (*holdingStore, *batchStore) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "log.db")
	disk := &batchStore{batches: make(chan int, 4)}
	h := newHoldingStore(disk, path, func() {}, slog.New(slog.DiscardHandler))
	err := errors.Join(os.WriteFile(path, nil, 0o600), h.Append(t.Context(), reportOf(zrelog.Enter, 1)), h.Append(t.Context(), reportOf(zrelog.Status, 2)))
	if err != nil {
		t.Fatal(err)
	}
	<-disk.batches
	if last, _ := h.Last(t.Context(), zre.ID{1}, 1); last != 2 {
		t.Errorf("the last number is %d, want that of the STATUS, 2", last)
	}
	return h, disk
}
