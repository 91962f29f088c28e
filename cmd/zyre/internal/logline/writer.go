package logline

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/reach"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// A writer lets its collectors catch up after this many lines or bytes, so that the reporter
	// drops none.
	aheadLines = zrelog.DefaultRecords / 4
	aheadBytes = zrelog.DefaultBytes / 4
	// patience is how long a known collector may take nothing.
	patience = 10 * time.Second
	// The reporter has no events, so a writer looks at it, less often the longer it waits.
	firstPoll = time.Millisecond
	lastPoll  = 200 * time.Millisecond
)

// A writer gives lines to a reporter no faster than its collectors take them.
type writer struct {
	node     *zyre.Node
	reporter *zrelog.Reporter
	level    zrelog.Level
	attrs    map[string]any
	wait     time.Duration // for a collector

	lines, bytes int // written since the collectors last had everything
}

// copy writes the lines of r, until its end or that of ctx.
func (w *writer) copy(ctx context.Context, r io.Reader) error {
	lines := make(chan string)
	ended := make(chan error, 1)
	go func() { // It may read until the program ends.
		ended <- cli.Lines(r, zrelog.MaxText, func(line []byte, _ bool) bool {
			select {
			case lines <- string(line):
			case <-ctx.Done():
			}
			return ctx.Err() == nil
		})
	}()
	for {
		select {
		case <-ctx.Done():
			return w.flush(ctx)
		case err := <-ended:
			if err != nil {
				return fmt.Errorf("standard input: %w", err)
			}
			return w.flush(ctx)
		case line := <-lines:
			w.write(line)
		}
		if w.lines >= aheadLines || w.bytes >= aheadBytes || w.reporter.Stats().Connected == 0 {
			if err := w.flush(ctx); err != nil {
				return err
			}
		}
	}
}

func (w *writer) write(text string) {
	w.reporter.Log(w.level, text, w.attrs)
	w.lines++
	w.bytes += len(text)
	for key, value := range w.attrs {
		w.bytes += len(key) + len(value.(string))
	}
}

// flush waits until all connected collectors, and at least one, were sent all lines.
func (w *writer) flush(ctx context.Context) error {
	moved := time.Now()
	var sent uint64
	for pause := firstPoll; w.lines > 0; pause = min(2*pause, lastPoll) {
		stats := w.reporter.Stats()
		if stats.Sent != sent {
			sent = stats.Sent
			moved = time.Now()
		}
		still := time.Since(moved)
		switch {
		case stats.Connected > 0 && stats.Behind == 0:
			w.lines = 0
			w.bytes = 0
		case stats.Collectors > 0 && still > max(w.wait, patience+reach.ConnectTime(w.node)):
			return fmt.Errorf("a collector has taken nothing for %v: check it, and its port in the firewall", still.Round(time.Second))
		case stats.Collectors == 0 && still > w.wait && !w.isMeeting(still):
			return fmt.Errorf("waited %v: no collector is here: start \"zyre log collect\", or give a longer --wait", w.wait)
		case stats.Connected > 0:
			_ = cli.Pause(context.Background(), pause) // After Ctrl-C, the last lines still leave.
		default:
			if err := cli.Pause(ctx, pause); err != nil {
				return fmt.Errorf("waiting for a collector: %w", err)
			}
		}
	}
	return nil
}

// isMeeting reports whether a peer on a slow link is about to enter.
func (w *writer) isMeeting(waited time.Duration) bool {
	return waited < w.wait+reach.MeetingTime && reach.Meeting(w.node)
}
