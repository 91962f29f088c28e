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
	// patience is how long a known collector may take nothing.
	patience = 10 * time.Second
	// The reporter has no events, so Flush looks at it, less often the longer it waits.
	firstPoll = time.Millisecond
	lastPoll  = 200 * time.Millisecond
)

// ErrNoCollector is returned by Flush if no peer collects.
var ErrNoCollector = errors.New("no collector is here")

// Flush waits until all connected collectors, and at least one, were sent all records of a node's
// reporter. wait is the time for a collector to appear.
func Flush(ctx context.Context, node *zyre.Node, reporter *zrelog.Reporter, wait time.Duration) error {
	moved := time.Now()
	var sent uint64
	for pause := firstPoll; ; pause = min(2*pause, lastPoll) {
		stats := reporter.Stats()
		if stats.Sent != sent {
			sent = stats.Sent
			moved = time.Now()
		}
		still := time.Since(moved)
		mayAppear := still <= wait || still < wait+peerwait.StartupTime && peerwait.IsConnecting(node)
		switch {
		case stats.Connected > 0 && stats.Behind == 0:
			return nil
		case stats.Collectors > 0 && still > max(wait, patience+peerwait.ConnectTime(node)):
			return fmt.Errorf("a collector has taken nothing for %v: check it, and its port in the firewall", still.Round(time.Second))
		case stats.Collectors == 0 && !mayAppear:
			return ErrNoCollector
		case stats.Connected > 0:
			_ = lifecycle.Pause(context.Background(), pause) // After Ctrl-C, the last lines still leave.
		default:
			if err := lifecycle.Pause(ctx, pause); err != nil {
				return fmt.Errorf("waiting for a collector: %w", err)
			}
		}
	}
}
