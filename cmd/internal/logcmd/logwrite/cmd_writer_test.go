package logwrite

import (
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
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
	return &writer{node: node, reporter: reporter, stderr: io.Discard, level: zrelog.Error, attrs: map[string]any{"key": "value"}}
}

func TestCopyStopConditions(t *testing.T) {
	long.Only(t)
	t.Parallel()
	if err := writerWithoutCollector(t).copy(t.Context(), strings.NewReader(" \n\n")); err != nil {
		t.Errorf("blank input needs no collector: %v", err)
	}
	if err := writerWithoutCollector(t).copy(t.Context(), iotest.ErrReader(io.ErrNoProgress)); !errors.Is(err, io.ErrNoProgress) {
		t.Errorf("failing input: %v", err)
	}
	open, more := io.Pipe()
	defer more.Close()
	if err := writerWithoutCollector(t).copy(t.Context(), io.MultiReader(strings.NewReader("line\n"), open)); !errors.Is(err, ErrNoCollector) {
		t.Errorf("the first line must fail while the input is still open: %v", err)
	}
	w := writerWithoutCollector(t)
	w.reporter.Close()
	if err := w.send(t.Context(), "line"); !errors.Is(err, errNodeStopped) {
		t.Errorf("a line that was not reported: %v", err)
	}
}

func TestOnlyAPipeIsReadAfterASignal(t *testing.T) {
	pipe, other, err := os.Pipe()
	check.NoError(t, err)
	defer other.Close()
	file := check.Must(os.Open(clitest.WriteFile(t, "lines", "")))
	for input, want := range map[*os.File]time.Duration{pipe: lastLinesTime, file: 0, check.Must(os.Open(os.DevNull)): 0} {
		check.Equal(t, input.Name(), graceOf(input), want)
		input.Close()
	}
}
