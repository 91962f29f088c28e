package logline

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/clock/peerwait"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// idleTimeout is how long a known collector may accept no records.
	idleTimeout = 10 * time.Second
	// The reporter has no notifications, so Flush polls it with exponential backoff.
	firstPoll = time.Millisecond
	maxPoll   = 200 * time.Millisecond
)

// ErrNoCollector is returned by Flush if no collector was discovered.
var ErrNoCollector = errors.New("no collector was found")

// Flush waits until at least one collector is connected, and every connected collector has been sent
// all of the reporter's records. wait is how long a collector may take to appear.
func Flush(ctx context.Context, node *zyre.Node, reporter *zrelog.Reporter, wait time.Duration) error {
	lastProgress := time.Now()
	var sent uint64
	for pause := firstPoll; ; pause = min(2*pause, maxPoll) {
		stats := reporter.Stats()
		if stats.Sent != sent {
			sent = stats.Sent
			lastProgress = time.Now()
		}
		idle := time.Since(lastProgress)
		isStillConnecting := idle < wait+peerwait.StartupTime && peerwait.IsConnecting(node)
		mayAppear := idle <= wait || isStillConnecting
		switch {
		case stats.Connected > 0 && stats.Behind == 0:
			return nil
		case stats.Collectors > 0 && idle > max(wait, idleTimeout+peerwait.ConnectTime(node)):
			return fmt.Errorf("a collector has accepted no records for %v: check that it is running and that no "+
				"firewall blocks its port", idle.Round(time.Second))
		case stats.Collectors == 0 && !mayAppear:
			return ErrNoCollector
		case stats.Connected > 0:
			_ = lifecycle.Pause(context.Background(), pause) // Even after Ctrl-C, finish sending to a connected collector.
		default:
			if err := lifecycle.Pause(ctx, pause); err != nil {
				return fmt.Errorf("waiting for a collector: %w", err)
			}
		}
	}
}
