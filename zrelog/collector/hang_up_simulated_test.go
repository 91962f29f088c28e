package collector_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A slowSink takes the given time for each batch.
type slowSink struct {
	lineCounter
	pause time.Duration
}

func (s *slowSink) Append(ctx context.Context, records []zrelog.Record) error {
	if err := clock.Sleep(ctx, s.pause); err != nil {
		return err
	}
	return s.lineCounter.Append(ctx, records)
}

func (*slowSink) SpoolDelayed([]zrelog.Record) error { return nil }

// closeWithUnreadLines closes a collector once its host has acknowledged lines that it has not read yet.
func closeWithUnreadLines(t *testing.T, lan *zyretest.LAN, sink collector.Sink, lines int) (collector.Stats, error) {
	var c *collector.Collector
	var closeErr error
	host := lan.Host("collector", func(ctx context.Context, _ string) error {
		c = check.Must(collector.Start(ctx, collector.Config{Sink: sink, Records: 4, Batch: 4}))
		<-ctx.Done()
		limited, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		closeErr = c.Close(limited)
		return nil
	})
	arrived := make(chan struct{})
	lan.Host("program", func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
		reporter := zrelog.Attach(node, zrelog.Options{})
		time.Sleep(3 * time.Second)
		for range lines {
			reporter.Log(zrelog.Info, longLine, nil)
			time.Sleep(10 * time.Millisecond)
		}
		p := hooks.Of(reporter).Progress()
		// Without TCP's count, only a collector that reads can confirm them.
		if to := p.Collectors[0]; (to.Arrived < p.LastLine && !tunnel.IsPortable) || !to.IsConnected {
			t.Errorf("the lines have not reached the collector's host: %+v", p)
		}
		close(arrived)
		<-ctx.Done()
		return node.Shutdown(ctx)
	})
	<-arrived
	if received := c.Stats().Received; received >= uint64(lines) {
		t.Errorf("the collector has already read %d records", received)
	}
	host.Stop()
	return c.Stats(), closeErr
}

func TestCloseStoresTheRecordsInItsSockets(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const lines = 60
		sink := &slowSink{pause: time.Second}
		if _, err := closeWithUnreadLines(t, lan, sink, lines); err != nil {
			t.Errorf("Close: %v", err)
		}
		if got := sink.Load(); got != lines {
			t.Errorf("%d of %d lines are stored", got, lines)
		}
	})
}

func TestCloseCountsTheRecordsThatAStuckSinkHasNotStored(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const lines = 60
		stats, err := closeWithUnreadLines(t, lan, &slowSink{pause: time.Hour}, lines)
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Close returned %v, want the context's error", err)
		}
		if unstored := stats.Received - stats.Stored; unstored < lines {
			t.Errorf("Stats count %d unstored records, want at least %d", unstored, lines)
		}
	})
}
