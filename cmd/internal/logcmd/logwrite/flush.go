package logwrite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/backoff"
	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// idleTimeout is how long a known collector may accept no records.
	idleTimeout = 10 * time.Second
	// busyTimeout replaces it while the collectors' nodes respond. A collector with a slow database or
	// terminal reads in bursts, and TCP reveals its progress only in large steps.
	busyTimeout = time.Minute
)

// pollBackoff is the interval at which Flush polls the reporter, which has no notifications.
var pollBackoff = backoff.Policy{First: time.Millisecond, Max: 200 * time.Millisecond}

// ErrNoCollector is returned by Flush if no collector was discovered.
var ErrNoCollector = errors.New("no collector was found")

// Flush waits until at least one collector is connected, and the reporter's records have reached the
// host of every connected collector. wait is how long a collector may take to appear, or to be replaced
// if the last one disconnects first.
func Flush(ctx context.Context, node *zyre.Node, reporter *zrelog.Reporter, wait time.Duration) error {
	hooks.Of(reporter).MarkQueued() // from here on, progress is confirmed even while records are being queued
	lastProgress := time.Now()
	var sent uint64
	var remaining func() (int64, bool) // nil until all records are queued
	var left int64
	for pause := pollBackoff.First; ; pause = pollBackoff.Next(pause) {
		stats := reporter.Stats()
		if remaining == nil && stats.Sent != sent {
			sent = stats.Sent
			lastProgress = time.Now()
		}
		if remaining == nil && stats.Connected > 0 && stats.Behind == 0 {
			remaining = hooks.Of(reporter).MarkQueued()
			pause = pollBackoff.First // A collector may exit as soon as it has the records.
		}
		if remaining != nil {
			now, isLost := remaining()
			if isLost {
				remaining = nil // The reporter sends its buffer again to the next collector.
			} else if now == 0 {
				return nil
			}
			if now != left {
				left = now
				lastProgress = time.Now()
			}
		}
		idle := time.Since(lastProgress)
		search := lookup.Wait{Node: node, Time: wait, Scope: lookup.One, Since: lastProgress, IsHere: func() bool { return stats.Collectors > 0 }}
		switch {
		case stats.Collectors > 0 && idle > max(wait, timeoutOf(node, &stats)):
			return fmt.Errorf("a collector has accepted no records for %v: check that it is running and that no "+
				"firewall blocks its port", idle.Round(time.Second))
		case stats.Collectors == 0 && search.IsOver():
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

// FlushOthers follows a successful Flush. It waits for the further collectors that the node knows of, or may be
// connecting to, and flushes again. wait counts from since. It warns on stderr about those that it leaves out.
func FlushOthers(ctx context.Context, node *zyre.Node, reporter *zrelog.Reporter, since time.Time, wait time.Duration, stderr io.Writer) error {
	awaitOthers(ctx, node, reporter, since, wait, stderr)
	return flushAgain(ctx, node, reporter)
}

// awaitOthers is the first half of FlushOthers.
func awaitOthers(ctx context.Context, node *zyre.Node, reporter *zrelog.Reporter, since time.Time, wait time.Duration, stderr io.Writer) {
	unsubscribed := func() []hooks.Pending {
		list := hooks.Of(reporter).Unsubscribed()
		for i := range list {
			peer, isHere := node.Peer(list[i].ID)
			list[i].HasHello = isHere
			list[i].Name = peer.Name
		}
		return list
	}
	w := lookup.Wait{Node: node, Time: wait, Scope: lookup.Known, Unready: unsubscribed, Since: since, Stderr: stderr}
	if w.Run(ctx) != nil {
		return // The node has closed.
	}
	lookup.Warn(stderr, lookup.Describe(append(hooks.Of(node).Discovery(false).Pending, unsubscribed()...), nil, "a collector"))
}

// flushAgain is the second half of FlushOthers.
func flushAgain(ctx context.Context, node *zyre.Node, reporter *zrelog.Reporter) error {
	if reporter.Stats().Connected == 0 {
		return nil // The first collector has exited with the records.
	}
	if err := Flush(ctx, node, reporter, 0); !errors.Is(err, ErrNoCollector) {
		return err
	}
	return nil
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
