package logwrite

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

type discardSink struct{}

func (discardSink) Append(context.Context, []zrelog.Record) error { return nil }

func (discardSink) SpoolDelayed([]zrelog.Record) error { return nil }

func runCollector(ctx context.Context, _ string) error {
	c, err := collector.Start(ctx, collector.Config{Sink: discardSink{}})
	if err != nil {
		return err
	}
	<-ctx.Done()
	return c.Close(ctx)
}

type flushResult struct {
	err    error
	took   time.Duration
	behind int
}

// addWriter adds a host that waits for 5 s, logs lines of 1 kB, and calls Flush with flushCtx.
func addWriter(flushCtx context.Context, lan *zyretest.LAN, lines int, wait time.Duration) (*zyretest.Host, <-chan flushResult) {
	return addWriterWith(flushCtx, lan, lines, wait, func(zyre.Network, *zyre.Config) {})
}

func addWriterWith(flushCtx context.Context, lan *zyretest.LAN, lines int, wait time.Duration, configure func(zyre.Network, *zyre.Config)) (*zyretest.Host, <-chan flushResult) {
	result := make(chan flushResult, 1)
	return lan.Host("writer", func(ctx context.Context, dir string) error {
		cfg := zyre.Config{Discard: true}
		configure(virtual.Owner(dir), &cfg)
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		reporter := zrelog.Attach(node, zrelog.Options{Status: -1})
		defer reporter.Close()
		time.Sleep(5 * time.Second)
		for range lines {
			reporter.Log(zrelog.Info, strings.Repeat("x", 1000), nil)
		}
		began := time.Now()
		err = Flush(flushCtx, node, reporter, began, wait, io.Discard)
		result <- flushResult{err, time.Since(began), reporter.Stats().Behind}
		return nil
	}), result
}

func TestFlushContinuesWhileItMakesProgressEvenIfCanceled(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		sink := lan.Host("collector", runCollector)
		writer, result := addWriter(ctx, lan, 2000, time.Second)
		lan.SetLink(writer, sink, zyretest.Link{Rate: 50_000})
		if got := <-result; got.err != nil || got.behind != 0 || got.took < 2*idleTimeout {
			t.Errorf("got %+v, want a complete flush that takes longer than the idle timeout", got)
		}
	})
}

func TestFlushWaitsForACollectorToAppear(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		_, result := addWriter(t.Context(), lan, 1, 3*time.Second)
		got := <-result
		if !errors.Is(got.err, ErrNoCollector) || got.took.Truncate(time.Second) != 3*time.Second {
			t.Errorf("got %+v, want ErrNoCollector after 3 s", got)
		}
	})
}

func TestFlushWithoutACollectorCanBeCanceled(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_, result := addWriter(ctx, lan, 1, time.Minute)
		if got := <-result; !errors.Is(got.err, context.Canceled) || got.took != 0 {
			t.Errorf("got %+v, want context.Canceled immediately", got)
		}
	})
}

func TestFlushTimesOutWithoutProgress(t *testing.T) {
	for wait, want := range map[time.Duration]string{time.Second: "10s", 15 * time.Second: "15s"} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			sink := lan.Host("collector", runCollector)
			writer, result := addWriter(t.Context(), lan, 2000, wait)
			time.Sleep(4 * time.Second)
			lan.Cut(writer, sink)
			if got := <-result; got.err == nil || !strings.Contains(got.err.Error(), "accepted no records for "+want) {
				t.Errorf("wait %v: got %v, want a timeout after %s", wait, got.err, want)
			}
		})
	}
}

// slowSink takes a fixed time for each record, and counts the lines.
type slowSink struct {
	each  time.Duration
	lines atomic.Int64
}

func (s *slowSink) Append(ctx context.Context, records []zrelog.Record) error {
	for i := range records {
		select {
		case <-time.After(s.each):
		case <-ctx.Done():
			return ctx.Err()
		}
		if records[i].Event == zrelog.Text {
			s.lines.Add(1)
		}
	}
	return nil
}

func (*slowSink) SpoolDelayed([]zrelog.Record) error { return nil }

func TestFlushWaitsForASlowCollectorButNotForAStuckOne(t *testing.T) {
	const lines = 3000
	for name, each := range map[string]time.Duration{"slow": 50 * time.Millisecond, "stuck": time.Hour} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			sink := &slowSink{each: each}
			lan.Host("collector", func(ctx context.Context, _ string) error {
				c, err := collector.Start(ctx, collector.Config{Sink: sink, Records: 1500, Batch: 400})
				if err == nil {
					<-ctx.Done()
					_ = c.Close(ctx) // the stuck one drops its records
				}
				return err
			})
			_, result := addWriter(t.Context(), lan, lines, time.Second)
			got := <-result
			time.Sleep(3 * time.Minute)
			if name == "slow" && (got.err != nil || sink.lines.Load() != lines) {
				t.Errorf("slow: got %+v, and %d lines were stored", got, sink.lines.Load())
			}
			if name == "stuck" && (got.err == nil || got.took.Truncate(10*time.Second) != busyTimeout) {
				t.Errorf("stuck: got %+v, want a timeout after %v", got, busyTimeout)
			}
		})
	}
}

func TestFlushNeedsAnotherCollectorIfOneClosesWithLinesQueued(t *testing.T) {
	for _, other := range []string{"none", "present", "restarted"} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			sink := lan.Host("collector", runCollector)
			if other == "present" {
				lan.Host("other", runCollector)
			}
			writer, result := addWriter(t.Context(), lan, 200, 10*time.Second)
			lan.SetLink(writer, sink, zyretest.Link{Rate: 20_000})
			time.Sleep(7 * time.Second)
			sink.Kill()
			if other == "restarted" {
				time.Sleep(2 * time.Second)
				sink.Start()
			}
			if got := <-result; (got.err != nil) != (other == "none") {
				t.Errorf("other collector %s: got %+v", other, got)
			}
		})
	}
}
