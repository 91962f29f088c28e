package logcmd

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// pruneCounter is a store that only counts the calls of Prune.
type pruneCounter struct {
	store.Store
	calls, byAge atomic.Int64
}

func (*pruneCounter) Append(context.Context, []zrelog.Record) error { return nil }

func (c *pruneCounter) Prune(_ context.Context, r store.Retention) (int64, error) {
	if r.Keep > 0 {
		c.byAge.Add(1)
	}
	c.calls.Add(1)
	return 0, nil
}

func TestALogIsPrunedAsItGrows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var counter pruneCounter
		s := newPrunedStore(&counter, 1_000_000, 0)
		go s.Run(t.Context(), slog.New(slog.DiscardHandler))
		for range 35 {
			if err := s.Append(t.Context(), []zrelog.Record{{Text: strings.Repeat("x", 10_000)}}); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
		if n := counter.calls.Load(); n != 4 {
			t.Errorf("pruned %d times, want once at the start and after each of three tenths", n)
		}
		<-time.After(pruneInterval + time.Second)
		if n := counter.calls.Load(); n != 5 {
			t.Errorf("pruned %d times, want once more after a quiet minute", n)
		}
	})
}

func TestALongAgeLimitIsEnforcedLessOften(t *testing.T) {
	for age, want := range map[time.Duration]int64{time.Hour: 181, 50 * time.Hour: 7, 720 * time.Hour: 4} {
		synctest.Test(t, func(t *testing.T) {
			var counter pruneCounter
			go newPrunedStore(&counter, 0, age).Run(t.Context(), slog.New(slog.DiscardHandler))
			<-time.After(3*time.Hour + time.Second)
			if n := counter.byAge.Load(); n != want {
				t.Errorf("with --keep %v, pruned %d times in three hours, want %d", age, n, want)
			}
		})
	}
}
