package logwrite

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/leaves"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// idleTimeout is how long a known collector may accept no records.
	idleTimeout = 10 * time.Second
	// busyTimeout replaces it while the collectors' nodes respond. A collector with a slow database or
	// terminal reads in bursts, and TCP reveals its progress only in large steps.
	busyTimeout = time.Minute
	// The reporter has no notifications, so Flush polls it with exponential backoff.
	firstPoll = time.Millisecond
	maxPoll   = 200 * time.Millisecond
)

// ErrNoCollector is returned by Flush if no collector was discovered.
var ErrNoCollector = errors.New("no collector was found")

// Flush waits until at least one collector is connected, and the reporter's records have reached the
// host of every connected collector. wait is how long a collector may take to appear, or to be replaced
// if the last one disconnects first.
func Flush(ctx context.Context, node *zyre.Node, reporter *zrelog.Reporter, wait time.Duration) error {
	lastProgress := time.Now()
	var sent uint64
	var remaining func() (int64, bool) // nil until all records are queued
	var left int64
	for pause := firstPoll; ; pause = min(2*pause, maxPoll) {
		stats := reporter.Stats()
		if remaining == nil && stats.Sent != sent {
			sent = stats.Sent
			lastProgress = time.Now()
		}
		if remaining == nil && stats.Connected > 0 && stats.Behind == 0 {
			remaining = hooks.Of(reporter).MarkQueued()
			pause = firstPoll // A collector may exit as soon as it has the records.
		}
		if remaining != nil {
			bytes, isLost := remaining()
			if isLost {
				remaining = nil // The reporter sends its buffer again to the next collector.
			} else if bytes == 0 {
				return nil
			}
			if bytes != left {
				left = bytes
				lastProgress = time.Now()
			}
		}
		idle := time.Since(lastProgress)
		isStillConnecting := idle < wait+leaves.StartupTime && lookup.IsConnecting(node)
		mayAppear := idle <= wait || isStillConnecting
		switch {
		case stats.Collectors > 0 && idle > max(wait, timeoutOf(node, &stats)):
			return fmt.Errorf("a collector has accepted no records for %v: check that it is running and that no "+
				"firewall blocks its port", idle.Round(time.Second))
		case stats.Collectors == 0 && !mayAppear:
			return ErrNoCollector
		case stats.Connected > 0:
			_ = clock.Sleep(context.Background(), pause) // Even after Ctrl-C, finish sending to a connected collector.
		default:
			if err := clock.Sleep(ctx, pause); err != nil {
				return fmt.Errorf("waiting for a collector: %w", err)
			}
		}
	}
}

// timeoutOf returns how long the collectors may accept no records.
func timeoutOf(node *zyre.Node, stats *zrelog.Stats) time.Duration {
	areResponsive := stats.Connected > 0
	for _, p := range node.Peers() {
		if p.Headers[zrelog.Header] != "" && p.State != zyre.Ready {
			areResponsive = false
		}
	}
	if areResponsive {
		return busyTimeout
	}
	return idleTimeout + lookup.ConnectTime(node)
}
