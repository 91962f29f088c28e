package logwrite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/logcmd/logparse"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// lineSink passes on the records of application lines.
type lineSink chan zrelog.Record

func (s lineSink) Append(_ context.Context, records []zrelog.Record) error {
	for i := range records {
		if records[i].Event == zrelog.Text {
			s <- records[i]
		}
	}
	return nil
}

func (lineSink) SpoolDelayed([]zrelog.Record) error { return nil }

func addLineSink(lan *zyretest.LAN) lineSink {
	sink := make(lineSink, 1000)
	lan.Host("collector", collectInto(sink, nil))
	return sink
}

// addParsingWriter adds a host that copies input until copyCtx is done.
func addParsingWriter(copyCtx context.Context, lan *zyretest.LAN) (input io.WriteCloser, result <-chan error) {
	r, w := io.Pipe()
	done := make(chan error, 1)
	lan.Host("writer", func(ctx context.Context, _ string) error {
		defer r.Close()
		node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
		defer node.Close(ctx)
		reporter := zrelog.Attach(node, zrelog.Options{Status: -1})
		defer reporter.Close()
		out := &writer{node: node, reporter: reporter, wait: 10 * time.Second, stderr: io.Discard, level: zrelog.Info}
		done <- newParsingWriter(out).copy(copyCtx, r)
		return nil
	})
	return w, done
}

func TestNoLineIsHeldForASecond(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sink := addLineSink(lan)
		input, result := addParsingWriter(t.Context(), lan)
		time.Sleep(5 * time.Second)
		var written []time.Time
		for _, line := range []string{"ERROR a", " b", " c", " d", " e", " f", " g"} {
			written = append(written, time.Now())
			fmt.Fprintln(input, line)
			time.Sleep(300 * time.Millisecond)
		}
		for i, want := range []string{"ERROR a\n b\n c", " d\n e\n f", " g"} {
			got := <-sink
			check.Equal(t, "text", got.Text, want)
			check.Equal(t, "level", got.Level, zrelog.Error)
			check.Equal(t, "time", got.Time, written[3*i].UnixNano())
			if held := time.Duration(got.Received - got.Time); held >= time.Second {
				t.Errorf("%q was held for %v", want, held)
			}
		}
		input.Close()
		check.NoError(t, <-result)
	})
}

func TestASignalSendsTheHeldRecord(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ctx, cancel := context.WithCancel(t.Context())
		sink := addLineSink(lan)
		input, result := addParsingWriter(ctx, lan)
		time.Sleep(5 * time.Second)
		cancel()
		time.Sleep(lastLinesTime - time.Millisecond)
		fmt.Fprint(input, "a\n incomplete")
		check.NoError(t, <-result)
		check.Equal(t, "text", (<-sink).Text, "a\n incomplete")
	})
}

func TestWaitingForACollectorDoesNotSplitARecord(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		input, result := addParsingWriter(t.Context(), lan)
		trace := "second" + strings.Repeat("\n frame", 50)
		fmt.Fprintln(input, "first\n"+trace)
		input.Close()
		time.Sleep(5 * time.Second)
		sink := addLineSink(lan)
		check.NoError(t, <-result)
		check.Equal(t, "texts", []string{(<-sink).Text, (<-sink).Text}, []string{"first", trace})
	})
}

func TestParsingFailsWithoutACollectorWhileTheInputIsOpen(t *testing.T) {
	for text, want := range map[string]string{"a": "sent 0 records; 1 more", "a\nb\nc": "sent 0 records; 3 more"} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			input, result := addParsingWriter(t.Context(), lan)
			fmt.Fprintln(input, text)
			if err := <-result; !errors.Is(err, ErrNoCollector) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %s", err, want)
			}
		})
	}
}

func TestLongLinesAndHoles(t *testing.T) {
	hole := strings.Repeat("\x00", 2*logparse.MaxLine)
	for _, c := range []struct {
		parses   bool
		input    string
		warnings int
	}{
		{false, hole, 0},
		{true, hole, 0},
		{false, strings.Repeat("x", zrelog.MaxText) + "\n", 0},
		{false, strings.Repeat(strings.Repeat("x", zrelog.MaxText+1)+"\n", 2), 1},
		{true, strings.Repeat("x", 2*zrelog.MaxText) + "\n", 0},
		{true, strings.Repeat("x", logparse.MaxLine+1) + "\n", 1},
	} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			sink := addLineSink(lan)
			var stderr hosttest.Buffer
			_, result := runWriter(lan, time.Minute, func(ctx context.Context, w *writer) error {
				w.stderr = &stderr
				if c.parses {
					return newParsingWriter(w).copy(ctx, strings.NewReader(c.input+"last"))
				}
				return w.copy(ctx, strings.NewReader(c.input+"last"))
			})
			check.NoError(t, <-result)
			for len(sink) > 1 {
				<-sink
			}
			check.Equal(t, "the last line", (<-sink).Text, "last")
			check.Equal(t, "warnings", strings.Count(stderr.String(), "truncated"), c.warnings)
		})
	}
}

func TestBackpressureDoesNotSeparateLinesFromTheirTime(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		stamp := time.Now().Add(-time.Hour)
		input := "time=" + stamp.Format(time.RFC3339Nano) + " msg=first\n" + strings.Repeat(strings.Repeat("x", 20_000)+"\n", maxUnsent/20_000+9)
		_, result := runWriter(lan, time.Minute, func(ctx context.Context, w *writer) error {
			w.usesOriginalTime = true
			return newParsingWriter(w).copy(ctx, strings.NewReader(input))
		})
		time.Sleep(30 * time.Second)
		sink := addLineSink(lan)
		check.NoError(t, <-result)
		check.Equal(t, "records", len(sink), strings.Count(input, "\n"))
		for len(sink) > 0 {
			check.Equal(t, "time", (<-sink).Time, stamp.UnixNano())
		}
	})
}
