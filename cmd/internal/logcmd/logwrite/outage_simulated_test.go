package logwrite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// diskSink is a slowSink that fails while it is full.
type diskSink struct {
	slowSink
	isFull atomic.Bool
}

func (s *diskSink) Append(ctx context.Context, records []zrelog.Record) error {
	if s.isFull.Load() {
		return errors.New("full")
	}
	return s.slowSink.Append(ctx, records)
}

func (*diskSink) SpoolDelayed([]zrelog.Record) error { return nil }

func fullSink() *diskSink {
	s := new(diskSink)
	s.isFull.Store(true)
	return s
}

type tailSink struct{ discardSink }

func (tailSink) StoresNothing() {}

// A pipeline is a writer whose input the test provides.
type pipeline struct {
	host   *zyretest.Host
	input  *io.PipeWriter
	signal context.CancelFunc
	stderr hosttest.Buffer
	result chan error
}

// startPipeline returns when the writer has had time to connect.
func startPipeline(lan *zyretest.LAN, wait time.Duration, requireStore bool) *pipeline {
	r, input := io.Pipe()
	signaled, signal := context.WithCancel(context.Background())
	p := &pipeline{input: input, signal: signal, result: make(chan error, 1)}
	p.host = lan.Host("writer", func(ctx context.Context, _ string) error {
		defer context.AfterFunc(ctx, signal)()
		node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
		defer node.Close(ctx)
		reporter := zrelog.Attach(node, zrelog.Options{Records: 64}) // Only holding keeps more lines.
		defer reporter.Close()
		defer r.Close()
		w := writer{node: node, reporter: reporter, wait: wait, awaitsStore: requireStore, stderr: &p.stderr}
		p.result <- w.copy(signaled, r)
		return nil
	})
	time.Sleep(2 * time.Second)
	return p
}

// print writes lines of that size, and returns how many were read.
func (p *pipeline) print(lines, size int) (n int) {
	line := []byte(strings.Repeat("x", size-1) + "\n")
	for ; n < lines; n++ {
		if _, err := p.input.Write(line); err != nil {
			break
		}
	}
	return n
}

// finish closes the input, and expects success.
func (p *pipeline) finish(t *testing.T) {
	t.Helper()
	p.input.Close()
	check.NoError(t, <-p.result)
}

// wantText expects a text that contains want, or none if want is empty.
func wantText(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || (got == "") != (want == "") {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheResultDependsOnWhoHasStoredTheLines(t *testing.T) {
	long.Only(t)
	for _, c := range []struct {
		collectors     string
		requireStore   bool
		took           time.Duration
		error, warning string
	}{
		{"store", true, 0, "<nil>", ""},
		{"store tail", false, 0, "<nil>", ""},
		{"store slow", true, 3 * time.Second, "<nil>", ""},
		{"store full", true, 0, "<nil>", "has not stored the lines"},
		{"store stuck", true, idleTimeout, "<nil>", "it may miss lines"},
		{"tail", false, 0, "<nil>", "lines were not stored"},
		{"tail", true, 3 * time.Second, "no collector was found", ""},
		{"full", false, busyTimeout, "has not stored the lines", "cannot store"},
		{"full tail", true, busyTimeout, "has not stored the lines", "cannot store"},
		{"full tail", false, busyTimeout, "<nil>", "lines were not stored"},
		{"stuck", false, busyTimeout, "accepted no records", ""},
	} {
		t.Run(fmt.Sprint(c.collectors, " ", c.requireStore), func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				sinks := map[string]collector.Sink{
					"store": discardSink{}, "tail": tailSink{}, "full": fullSink(),
					"slow": &slowSink{each: 100 * time.Millisecond}, "stuck": &slowSink{each: time.Hour},
				}
				for name := range strings.FieldsSeq(c.collectors) {
					lan.Host(name, collectInto(sinks[name], nil))
				}
				p := startPipeline(lan, 3*time.Second, c.requireStore)
				began := time.Now()
				p.print(30, 10)
				p.input.Close()
				wantText(t, fmt.Sprint(<-p.result), c.error)
				wantText(t, p.stderr.String(), c.warning)
				check.Equal(t, "time", time.Since(began).Truncate(time.Second), c.took)
			})
		})
	}
}

func TestAnOpenPipeOutlastsAnOutage(t *testing.T) {
	long.Only(t)
	for outage, warning := range map[string]string{"stop": "buffering", "partition": "disconnected before", "full": "cannot store"} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			first, second := new(diskSink), new(diskSink)
			host := lan.Host("collector", collectInto(first, nil))
			p := startPipeline(lan, time.Second, false)
			p.print(1, 10)
			time.Sleep(time.Second)
			switch outage {
			case "stop":
				host.Stop()
			case "partition":
				lan.Cut(host, p.host)
			case "full":
				first.isFull.Store(true)
			}
			began := time.Now()
			p.print(3500, 1000)
			check.Equal(t, "time in which the program was blocked", time.Since(began), 0)
			time.Sleep(2 * busyTimeout)
			lan.Host("second", collectInto(second, nil))
			time.Sleep(5 * time.Second)
			p.finish(t)
			check.Equal(t, "lines after a "+outage, second.lines.Load(), 3500)
			check.Equal(t, "warnings", strings.Count(p.stderr.String(), warning), 1)
		})
	}
}

func TestAFullBufferBlocksAndThenGivesUp(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		host := lan.Host("collector", collectInto(discardSink{}, nil))
		p := startPipeline(lan, 2*time.Second, false)
		host.Stop()
		p.print(1, 10)
		time.Sleep(3 * time.Second)
		began := time.Now()
		if n := p.print(1000, 16<<10); n < 250 || n > 256 {
			t.Errorf("%d lines of 16 KiB were read", n)
		}
		wantText(t, fmt.Sprint(<-p.result), "no collector was found")
		check.Equal(t, "time", time.Since(began).Round(time.Second), 2*time.Second)
	})
}

func TestAFullCollectorDelaysTheOthersOnlyOnce(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sink := new(diskSink)
		healthy := lan.Host("healthy", collectInto(sink, nil))
		lan.Host("full", func(ctx context.Context, _ string) error {
			c := check.Must(collector.Start(ctx, collector.Config{Sink: fullSink(), Records: 10}))
			<-ctx.Done()
			_ = c.Close(ctx) // It drops its records.
			return nil
		})
		p := startPipeline(lan, 2*time.Minute, true)
		began := time.Now()
		p.print(1000, 16<<10)
		check.Equal(t, "time", time.Since(began).Truncate(idleTimeout), idleTimeout)
		time.Sleep(5 * time.Second)
		check.Equal(t, "lines", sink.lines.Load(), 1000)
		healthy.Stop()
		p.print(1, 10)
		p.input.Close()
		wantText(t, fmt.Sprint(<-p.result), "sent 1000 lines; 1 more may be lost")
	})
}

func TestAPipeIsReadForItsLastLinesAfterASignal(t *testing.T) {
	long.Only(t)
	for state, want := range map[string]string{"healthy": "<nil>", "full": "has not stored", "stopped": "sent 0 lines; 2 more may be lost"} {
		for _, took := range []time.Duration{4 * time.Second, lastLinesTime} {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				sink := new(diskSink)
				host := lan.Host("collector", collectInto(sink, nil))
				p := startPipeline(lan, time.Hour, false)
				sink.isFull.Store(state == "full")
				if state == "stopped" {
					host.Stop()
				}
				began := time.Now()
				p.signal()
				time.Sleep(4 * time.Second)
				fmt.Fprint(p.input, "goodbye\nincomplete")
				if took < lastLinesTime {
					p.input.Close()
				}
				wantText(t, fmt.Sprint(<-p.result), want)
				check.Equal(t, "time", time.Since(began).Truncate(time.Second), took)
				check.Equal(t, "both lines are stored", sink.lines.Load() == 2, state == "healthy")
			})
		}
	}
}

func TestAStoppingCollectorAcknowledgesWhatItStores(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		host := lan.Host("collector", func(ctx context.Context, _ string) error {
			c := check.Must(collector.Start(ctx, collector.Config{Sink: &slowSink{each: 100 * time.Millisecond}}))
			<-ctx.Done()
			return c.Close(context.Background())
		})
		p := startPipeline(lan, 0, true)
		p.print(50, 10)
		p.input.Close()
		time.Sleep(time.Second)
		host.Stop()
		p.finish(t)
	})
}

func TestLinesAreAcknowledgedOnASlowLink(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sink := new(diskSink)
		host := lan.Host("collector", collectInto(sink, nil))
		p := startPipeline(lan, time.Second, true)
		lan.SetLink(p.host, host, zyretest.Link{Rate: 8000, Delay: 500 * time.Millisecond})
		p.print(40, zrelog.MaxText)
		p.finish(t)
		check.Equal(t, "lines", sink.lines.Load(), 40)
	})
}

func TestLinesThatOnlyATailReceivedInAnOutageCauseAWarning(t *testing.T) {
	long.Only(t)
	for lines, want := range map[int]string{10: "", 100: "lines were not stored"} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			lan.Host("tail", collectInto(tailSink{}, nil))
			p := startPipeline(lan, time.Second, false)
			p.print(lines, 10)
			time.Sleep(time.Second)
			lan.Host("collector", collectInto(discardSink{}, nil))
			time.Sleep(2 * time.Second)
			p.finish(t)
			wantText(t, p.stderr.String(), want)
		})
	}
}

func TestTheWaitForFurtherCollectorsBeginsWithTheFirstDelivery(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := startPipeline(lan, time.Minute, true)
		p.print(1, 10)
		time.Sleep(time.Second)
		far := new(diskSink)
		lan.SetLink(p.host, lan.Host("far", collectInto(far, nil)), zyretest.Link{Delay: 200 * time.Millisecond})
		time.Sleep(500 * time.Millisecond)
		lan.Host("near", collectInto(discardSink{}, nil))
		p.finish(t)
		check.Equal(t, "lines at the distant collector", far.lines.Load(), 1)
	})
}

func TestACollectorThatKeepsReconnectingTimesOut(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var stderr hosttest.Buffer
		result := make(chan error, 1)
		lan.Host("writer", func(ctx context.Context, _ string) error {
			node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
			defer node.Close(ctx)
			d := delivery{node: node, stderr: &stderr, latest: situation{input: inputEnded, last: 1}}
			var err error
			for i := 0; i < 100 && err == nil; i++ {
				d.track(nil)
				d.track([]hooks.LogCollector{{IsConnected: true, Steps: i}})
				if next := decide(&d.latest); next.hasFailed {
					err = next.timedOut[0].timeoutError()
				}
				time.Sleep(time.Second)
			}
			result <- err
			return nil
		})
		wantText(t, fmt.Sprint(<-result), "accepted no records")
		check.Equal(t, "warnings", strings.Count(stderr.String(), "disconnected"), 1)
	})
}

func TestLinesThatOnlyATailGetsDuringAnOutageAreReported(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		store := lan.Host("store", collectInto(discardSink{}, nil))
		lan.Host("tail", collectInto(tailSink{}, nil))
		p := startPipeline(lan, time.Second, false)
		p.print(1, 10)
		time.Sleep(time.Minute)
		store.Stop()
		for range 3 {
			time.Sleep(time.Second)
			p.print(100, 10)
		}
		wantText(t, p.stderr.String(), "the oldest are being dropped")
		p.finish(t)
	})
}
