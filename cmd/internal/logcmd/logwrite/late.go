package logwrite

import (
	"context"
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// maxKept limits the bytes of the records that are kept while further collectors may connect.
const maxKept = 32 << 20

// lateCollectors is the wait for further collectors, which runs while the writer serves the connected ones.
type lateCollectors struct {
	ended  chan struct{}
	cancel context.CancelFunc
	inTime int // the collectors that were connected while the reporter still had every record
}

// serveLate follows each successful Flush. The first call begins the wait for further collectors, and the first one
// after that wait completes their logs.
func (w *writer) serveLate(ctx context.Context) error {
	if w.delivered == 0 {
		w.expectLate(ctx)
	}
	if w.late == nil {
		return nil
	}
	hasEnded := clock.IsClosed(w.late.ended)
	stats := w.reporter.Stats()
	if stats.Reported == uint64(stats.Held) {
		w.late.inTime = stats.Connected
	}
	if !hasEnded {
		return nil
	}
	if tooLate := stats.Connected - w.late.inTime; tooLate > 0 {
		const form = "%s connected too late for the first lines: only the last %d MiB are kept for late collectors"
		lookup.Warn(w.stderr, fmt.Sprintf(form, console.Count(tooLate, "collector"), maxKept>>20))
	}
	w.late = nil
	defer hooks.Of(w.reporter).Reserve(0)
	return flushAgain(ctx, w.node, w.reporter)
}

func (w *writer) expectLate(ctx context.Context) {
	hooks.Of(w.reporter).Reserve(maxKept)
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	w.late = &lateCollectors{ended: ended, cancel: cancel, inTime: w.reporter.Stats().Connected}
	go func() {
		defer close(ended)
		defer cancel()
		awaitOthers(ctx, w.node, w.reporter, lookup.StartOf(w.node), w.wait, w.stderr)
	}()
}

// finish flushes the last lines, and waits for late collectors. If err, the result of an earlier flush, is not nil,
// it only ends that wait.
func (w *writer) finish(ctx context.Context, err error) error {
	if err == nil {
		err = w.flush(ctx)
	}
	if w.late == nil {
		return err
	}
	if err != nil {
		w.late.cancel()
		<-w.late.ended
		return err
	}
	wasStopped := ctx.Err() != nil
	<-w.late.ended
	if ctx.Err() != nil && !wasStopped {
		lifecycle.NoteLeftOut(ctx)
	}
	return w.serveLate(ctx)
}
