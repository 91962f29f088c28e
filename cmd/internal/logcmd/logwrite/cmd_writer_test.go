package logwrite

import (
	"context"
	"errors"
	"io"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// writerWithoutCollector returns a writer whose node has no collector.
func writerWithoutCollector(t *testing.T) *writer {
	node := zyretest.Start(t, zyre.Config{})
	reporter := zrelog.Attach(node, zrelog.Options{})
	t.Cleanup(func() { reporter.Close() })
	return &writer{node: node, reporter: reporter, level: zrelog.Error, attrs: map[string]any{"key": "value"}}
}

func TestWriterCountsWhatItHasNotFlushed(t *testing.T) {
	long.Only(t)
	t.Parallel()
	w := writerWithoutCollector(t)
	if err := w.flush(t.Context()); err != nil {
		t.Errorf("nothing to flush: %v", err)
	}
	w.write("ab")
	w.write("cde")
	if want := len("ab" + "cde" + "keyvalue" + "keyvalue"); w.lines != 2 || w.bytes != want {
		t.Errorf("%d lines and %d bytes, want 2 and %d", w.lines, w.bytes, want)
	}
	if err := w.flush(t.Context()); !errors.Is(err, ErrNoCollector) || w.lines != 0 || w.bytes != 0 {
		t.Errorf("after a flush: %d lines and %d bytes, %v", w.lines, w.bytes, err)
	}
}

func TestCopyStopConditions(t *testing.T) {
	long.Only(t)
	t.Parallel()
	w := writerWithoutCollector(t)
	if err := w.copy(t.Context(), strings.NewReader(" \n\n")); err != nil {
		t.Errorf("blank input needs no collector: %v", err)
	}
	if err := w.copy(t.Context(), iotest.ErrReader(io.ErrNoProgress)); !errors.Is(err, io.ErrNoProgress) {
		t.Errorf("failing input: %v", err)
	}
	open, more := io.Pipe()
	defer more.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := w.copy(ctx, io.MultiReader(strings.NewReader("line\n"), open)); !errors.Is(err, ErrNoCollector) {
		t.Errorf("the first line must fail while the input is still open: %v", err)
	}
	cancel()
	w.write("pending")
	if err := w.copy(ctx, open); err == nil || !strings.Contains(err.Error(), "sent 0 lines; 2 more may be lost") {
		t.Errorf("an interruption must report the lines that were not sent: %v", err)
	}
}

// canceledAfterRead reports a signal as soon as its input has been read.
type canceledAfterRead struct {
	context.Context
	input *strings.Reader
}

func (c canceledAfterRead) Err() error {
	if c.input.Len() == 0 {
		return context.Canceled
	}
	return nil
}

func TestAnInterruptedCopySendsWhatItHasRead(t *testing.T) {
	t.Parallel()
	port := hosttest.FreePort(t)
	tail := clitest.Start(t, nil, clitest.OnLoopback(strconv.Itoa(port), "log", "tail")...)
	tail.Want("collects at")
	node := check.Must(zyre.Start(t.Context(), zyre.Config{Interface: "lo", BeaconPort: port}))
	defer node.Close(t.Context())
	reporter := zrelog.Attach(node, zrelog.Options{})
	defer reporter.Close()
	w := &writer{node: node, reporter: reporter, level: zrelog.Error, wait: clitest.Timeout, stderr: io.Discard}
	check.NoError(t, w.copy(t.Context(), strings.NewReader("connected\n")))
	input := strings.NewReader("one\ntwo\nincomplete")
	check.NoError(t, w.copy(canceledAfterRead{t.Context(), input}, input))
	if w.delivered != 4 {
		t.Fatalf("sent %d lines, want 4", w.delivered)
	}
	tail.Want("incomplete")
}
