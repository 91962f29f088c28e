package logwrite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zrelog"
)

// lastLinesTime is how long a pipe is still read after a signal, which may also be stopping the program that writes to it.
const lastLinesTime = 5 * time.Second

var (
	errNodeStopped = errors.New("the node has stopped")
	errNotStored   = errors.New(`lines were not stored: only "zyre log tail", or a collector that filters them, has answered`)
)

// A writer passes lines to a reporter, with backpressure from the collectors. It can be used once.
type writer struct {
	delivery

	level            zrelog.Level
	attrs            map[string]any
	usesOriginalTime bool
	mustStore        bool // lines that only a tail has received are an error

	total     int           // lines that were written
	isRefused bool          // the reporter has refused a line
	hasCut    bool          // the user was warned about a truncated line
	ended     chan struct{} // closed when the delivery has ended
}

// deliver delivers the lines that produce writes. The context of produce is canceled if the delivery fails, and
// grace after ctx.
func (w *writer) deliver(ctx context.Context, grace time.Duration, produce func(context.Context) error) error {
	w.buffer = newBuffer()
	w.late = lateCollectors{since: waitrule.StartOf(w.node), wait: w.wait}
	w.ended = make(chan struct{})
	w.holdsLines = true
	hooks.Of(w.reporter).Hold(0)
	reading, stopReading := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, func() {
		_ = clock.Sleep(reading, grace) // It ends early if the delivery does.
		stopReading()
	})()
	ended := make(chan struct{})
	var err error
	go func() {
		defer stopReading()
		defer close(w.ended)
		err = w.run(ctx, reading, ended)
	}()
	readErr := produce(reading)
	close(ended)
	<-w.ended
	switch {
	case errors.Is(err, ErrNoCollector):
		advice := "increase --wait"
		if slices.ContainsFunc(hooks.Of(w.reporter).Progress().Collectors, func(c hooks.LogCollector) bool { return c.IsTail }) {
			advice = `pass --require-store=false to accept "zyre log tail"`
		}
		return fmt.Errorf("waited %v: %w: start \"zyre log collect\", or %s%s", w.wait, err, advice, lookup.UnreachableHint(w.node, nil))
	case err != nil:
		return err
	case w.isRefused:
		return errNodeStopped
	}
	if readErr != nil {
		readErr = fmt.Errorf("standard input: %w", readErr)
	}
	return errors.Join(w.checkStored(), readErr)
}

// checkStored returns an error, or warns, if the delivery has released lines that no collector has stored.
func (w *writer) checkStored() error {
	switch {
	case !w.isLossy && w.latest.stored >= w.latest.last:
		return nil
	case w.mustStore:
		return fmt.Errorf("%w: start \"zyre log collect\", or pass --require-store=false", errNotStored)
	}
	w.warnf("%v", errNotStored)
	return nil
}

// deliverInput delivers the lines that read takes from r, until EOF or a signal, which is an error in the middle
// of a file. An error says how many units were sent.
func (w *writer) deliverInput(ctx context.Context, r io.Reader, unit string, read func(io.Reader) error) error {
	err := w.deliver(ctx, graceOf(r), func(reading context.Context) error {
		return read(withoutHoles(lifecycle.InterruptibleInput(reading, r)))
	})
	if err != nil && !errors.Is(err, errNotStored) {
		return fmt.Errorf("%w\nsent %s; %d more may be lost, and any further input was not sent",
			err, console.Count(w.buffer.delivered, unit), w.total-w.buffer.delivered)
	}
	return err
}

// graceOf returns how long r is still read after a signal. Files and terminals are not.
func graceOf(r io.Reader) time.Duration {
	if file, ok := r.(fs.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode()&(fs.ModeNamedPipe|fs.ModeSocket) == 0 {
			return 0
		}
	}
	return lastLinesTime
}

// send delivers a text from the command line.
func (w *writer) send(ctx context.Context, text string) error {
	return w.deliverArgument(ctx, func() { w.write(time.Now(), false, w.level, text, w.attrs) })
}

// deliverArgument delivers the lines that produce writes for a text from the command line.
func (w *writer) deliverArgument(ctx context.Context, produce func()) error {
	w.isArgument = true
	return w.deliver(ctx, 0, func(context.Context) error {
		produce()
		return nil
	})
}

// copy delivers the lines of r.
func (w *writer) copy(ctx context.Context, r io.Reader) error {
	return w.deliverInput(ctx, r, "line", func(r io.Reader) error {
		return console.EachLine(r, zrelog.MaxText, func(line []byte, _ bool) bool {
			w.write(time.Now(), false, w.level, string(line), w.attrs)
			return !w.hasFailed()
		})
	})
}

// write reports a line, and waits while the buffer is full. It reports whether it had to wait.
func (w *writer) write(at time.Time, isOriginal bool, level zrelog.Level, text string, attrs map[string]any) (hasWaited bool) {
	if w.total == 0 {
		hooks.Of(w.reporter).Reserve(maxKept)
	}
	w.total++
	seq, bytes, isCut := hooks.Of(w.reporter).LogAt(at, isOriginal, uint8(level), text, attrs)
	if seq == 0 {
		w.isRefused = true
		return false
	}
	if isCut && !w.hasCut {
		w.hasCut = true
		w.warnf("a line is too long, and was truncated; its record is marked as cut, and so are any further ones")
	}
	w.buffer.add(seq, bytes)
	for {
		if _, isFull := w.buffer.state(); !isFull {
			return hasWaited
		}
		select {
		case <-w.buffer.released:
			hasWaited = true
		case <-w.ended:
			return true
		}
	}
}

func (w *writer) hasFailed() bool { return w.isRefused || clock.IsClosed(w.ended) }
