package logwrite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// A writer waits for the collectors to catch up after this many lines or bytes, so that the
	// reporter's buffer never overflows.
	aheadLines = zrelog.DefaultRecords / 4
	aheadBytes = zrelog.DefaultBytes / 4
)

// A writer passes lines to a reporter, with backpressure from the collectors.
type writer struct {
	node     *zyre.Node
	reporter *zrelog.Reporter
	level    zrelog.Level
	attrs    map[string]any
	wait     time.Duration // timeout for finding a collector
	stderr   io.Writer

	lines, bytes int // written since the last flush
	delivered    int // lines that were flushed successfully
	total        int // lines that were written

	late *lateCollectors // nil before the first flush, and once all have caught up
}

// copy writes the lines of r until EOF or until ctx is done, which is an error in the middle of a file.
// An error says how many lines were sent.
func (w *writer) copy(ctx context.Context, r io.Reader) error {
	return w.withProgress(w.copyLines(ctx, r), "line")
}

// withProgress adds to an error how many units were sent.
func (w *writer) withProgress(err error, unit string) error {
	if err != nil {
		return fmt.Errorf("%w\nsent %s; %d more may be lost, and any further input was not sent",
			err, console.Count(w.delivered, unit), w.total-w.delivered)
	}
	return nil
}

func (w *writer) copyLines(ctx context.Context, r io.Reader) error {
	var flushErr error
	readErr := console.EachLine(lifecycle.InterruptibleInput(ctx, r), zrelog.MaxText, func(line []byte, _ bool) bool {
		w.write(string(line))
		if w.needsFlush() {
			flushErr = w.flush(ctx)
		}
		return flushErr == nil
	})
	if readErr != nil {
		readErr = fmt.Errorf("standard input: %w", readErr)
	}
	return errors.Join(readErr, w.finish(ctx, flushErr))
}

func (w *writer) write(text string) {
	w.reporter.Log(w.level, text, w.attrs)
	w.lines++
	w.total++
	w.bytes += len(text)
	for key, value := range w.attrs {
		w.bytes += len(key) + len(value.(string))
	}
}

func (w *writer) needsFlush() bool {
	return w.lines >= aheadLines || w.bytes >= aheadBytes || w.reporter.Stats().Connected == 0
}

func (w *writer) flush(ctx context.Context) error {
	if w.lines == 0 {
		return nil
	}
	w.lines = 0
	w.bytes = 0
	err := Flush(ctx, w.node, w.reporter, w.wait)
	if err == nil {
		err = w.serveLate(ctx)
	}
	if err == nil {
		w.delivered = w.total
	}
	if errors.Is(err, ErrNoCollector) {
		return fmt.Errorf("waited %v: %w: start \"zyre log collect\", or increase --wait%s", w.wait, err, lookup.UnreachableHint(w.node, nil))
	}
	return err
}
