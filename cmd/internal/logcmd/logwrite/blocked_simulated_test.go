package logwrite

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A pausedSink accepts one batch for each value from pages, and all after it is closed.
type pausedSink struct {
	slowSink
	pages chan struct{}
}

func (s *pausedSink) Append(ctx context.Context, records []zrelog.Record) error {
	select {
	case <-s.pages:
	case <-ctx.Done():
	}
	return s.slowSink.Append(ctx, records)
}

func (*pausedSink) SpoolDelayed([]zrelog.Record) error { return nil }

type pager struct{ *pausedSink }

func (pager) StoresNothing() {}

// addPaused adds a collector with a short queue, so that it soon stops reading.
func addPaused(lan *zyretest.LAN, name string, isTail bool) *pausedSink {
	paused := &pausedSink{pages: make(chan struct{})}
	cfg := collector.Config{Sink: paused, Records: 10, Batch: 10, Node: zyre.Config{Name: name}}
	if isTail {
		cfg.Sink = pager{paused}
	}
	lan.Host(name, func(ctx context.Context, _ string) error {
		c := check.Must(collector.Start(ctx, cfg))
		<-ctx.Done()
		_ = c.Close(ctx) // It drops its records.
		return nil
	})
	return paused
}

// A gapSink counts the program's lines, and the records that the writer reports as dropped. One gap may have
// several reports.
type gapSink struct {
	discardSink
	lines, dropped atomic.Int64
}

func (s *gapSink) Append(_ context.Context, records []zrelog.Record) error {
	for i := range records {
		if count, isReport := records[i].Attrs[zrelog.AttrLost].(int64); isReport {
			s.dropped.Add(count)
		} else if records[i].Event == zrelog.Text {
			s.lines.Add(1)
		}
	}
	return nil
}

func TestAPausedTailIsSkippedUntilItHasCaughtUp(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		store := new(gapSink)
		lan.Host("store", collectInto(store, nil))
		tail := addPaused(lan, "less", true)
		p := startPipeline(lan, 24*time.Hour, false)
		began := time.Now()
		p.print(1000, 16<<10)
		check.Equal(t, "time in which the program was blocked", time.Since(began).Truncate(time.Second), maxBackpressure)
		wantText(t, p.stderr.String(), "is not reading, and is skipped")

		for range 3 {
			tail.pages <- struct{}{}
		}
		time.Sleep(time.Second)
		began = time.Now()
		p.print(1000, 16<<10)
		check.Equal(t, "the same after a few pages", time.Since(began).Truncate(time.Second), 0)

		close(tail.pages)
		time.Sleep(5 * time.Second)
		before := tail.lines.Load()
		p.print(1000, 16<<10)
		p.finish(t)
		time.Sleep(time.Second)
		check.Equal(t, "new lines at the tail", tail.lines.Load()-before, 1000)
		check.Equal(t, "stored lines", store.lines.Load(), 3000)
		if missed, reported := 3000-tail.lines.Load(), store.dropped.Load(); missed <= 0 || reported < missed {
			t.Errorf("the tail has missed %d lines, and %d were reported", missed, reported)
		}
		check.Equal(t, "warnings", strings.Count(p.stderr.String(), "\n"), 1)
	})
}

func TestACollectorThatBlocksTheInputIsNamedAndMissesNothing(t *testing.T) {
	long.Only(t)
	for _, isOnlyATail := range []bool{false, true} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			if !isOnlyATail {
				lan.Host("healthy", collectInto(discardSink{}, nil))
			}
			slow := addPaused(lan, "slow", isOnlyATail)
			p := startPipeline(lan, time.Hour, false)
			time.AfterFunc(maxBackpressure-time.Second, func() { wantText(t, p.stderr.String(), "") })
			time.AfterFunc(5*time.Minute, func() { close(slow.pages) })
			p.print(1000, 16<<10)
			wantText(t, p.stderr.String(), "the input has been blocked for 10s: waiting for collector slow")
			check.Equal(t, "collectors in the warnings", strings.Count(p.stderr.String(), "collector"), 1)
			p.finish(t)
			time.Sleep(time.Second)
			check.Equal(t, "lines", slow.lines.Load(), 1000)
		})
	}
}

func TestAnInputThatWaitsForTheFirstCollectorIsReported(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := startPipeline(lan, 15*time.Second, false)
		p.print(1000, 16<<10)
		wantText(t, p.stderr.String(), "blocked for 10s: waiting for a collector to connect")
		wantText(t, fmt.Sprint(<-p.result), "no collector was found")
	})
}

// runWriter runs a writer on a new host.
func runWriter(lan *zyretest.LAN, wait time.Duration, run func(context.Context, *writer) error) (*zyretest.Host, <-chan error) {
	result := make(chan error, 1)
	return lan.Host("writer", func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
		defer node.Close(ctx)
		reporter := zrelog.Attach(node, zrelog.Options{})
		defer reporter.Close()
		result <- run(ctx, &writer{node: node, reporter: reporter, wait: wait, stderr: new(hosttest.Buffer)})
		return nil
	}), result
}

func TestAScriptWaitsOnlyBrieflyForAFullDisk(t *testing.T) {
	long.Only(t)
	for _, c := range []struct {
		wait, took time.Duration
		hasOther   bool
		error      string
	}{
		{2 * time.Second, 2 * time.Second, false, "has not stored the lines"},
		{2 * time.Minute, 2 * time.Minute, false, "has not stored the lines"},
		{300 * time.Millisecond, 0, true, "<nil>"},
	} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			lan.Host("full", collectInto(fullSink(), nil))
			var other *zyretest.Host
			if c.hasOther {
				other = lan.Host("distant", collectInto(discardSink{}, nil))
			}
			time.Sleep(2 * time.Second)
			began := time.Now()
			host, result := runWriter(lan, c.wait, func(ctx context.Context, w *writer) error { return w.send(ctx, "line") })
			if c.hasOther {
				lan.SetLink(host, other, zyretest.Link{Delay: 100 * time.Millisecond})
			}
			wantText(t, fmt.Sprint(<-result), c.error)
			check.Equal(t, "time", time.Since(began).Truncate(time.Second), c.took)
		})
	}
}

func TestASteadyWriterPollsOnlyAfterACommit(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		lan.Host("store", collectInto(discardSink{}, nil))
		var polls atomic.Int64
		var ended time.Time
		_, result := runWriter(lan, time.Minute, func(ctx context.Context, w *writer) error {
			progress := hooks.Of(w.reporter).Progress
			hooks.Of(w.reporter).Progress = func() hooks.LogProgress {
				polls.Add(1)
				return progress()
			}
			write := func(lines int) int64 {
				before := polls.Load()
				for range lines {
					w.write(time.Now(), false, zrelog.Info, "line", nil)
					_ = clock.Sleep(ctx, 50*time.Millisecond)
				}
				return polls.Load() - before
			}
			return w.deliver(ctx, 0, func(context.Context) error {
				write(100)
				check.Equal(t, "polls for 300 lines, in fifties", write(300)/50, 0)
				time.Sleep(time.Second)
				before := polls.Load()
				time.Sleep(time.Minute)
				check.Equal(t, "polls in an idle minute, in tens", (polls.Load()-before)/10, 0) // Status records are acknowledged.
				write(3)
				ended = time.Now()
				return nil
			})
		})
		check.NoError(t, <-result)
		check.Equal(t, "wait for the last commit", time.Since(ended).Truncate(50*time.Millisecond), 0)
	})
}

// lockedSink is a database that another program has locked until a time.
type lockedSink struct{ until time.Time }

func (s lockedSink) Append(context.Context, []zrelog.Record) error {
	if time.Now().Before(s.until) {
		return fmt.Errorf("mesh.db: %w", store.ErrBusy)
	}
	return nil
}

func TestAScriptWaitsForALockedDatabase(t *testing.T) {
	for lock, want := range map[time.Duration]string{50 * time.Second: "<nil>", 2 * time.Minute: "may still store the lines"} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			lan.Host("locked", collectInto(lockedSink{time.Now().Add(lock)}, nil))
			_, result := runWriter(lan, 3*time.Second, func(ctx context.Context, w *writer) error { return w.send(ctx, "line") })
			wantText(t, fmt.Sprint(<-result), want)
		})
	}
}
