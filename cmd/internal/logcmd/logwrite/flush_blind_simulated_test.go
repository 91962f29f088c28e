package logwrite

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// withoutAcknowledgments runs a test in which the writer's TCP cannot show that lines have reached the collector.
// lastHop is the host from which the collector receives them.
func withoutAcknowledgments(t *testing.T, lines int, test func(t *testing.T, lan *zyretest.LAN, lastHop, sink *zyretest.Host, stored *slowSink, result <-chan flushResult)) {
	for _, isRelayed := range []bool{false, true} {
		for _, security := range []*zyre.Security{nil, {Allow: zyre.AllowAny}} {
			t.Run(fmt.Sprintf("relayed %t, secure %t", isRelayed, security != nil), func(t *testing.T) {
				zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
					stored := new(slowSink)
					sink := lan.Host("collector", collectInto(stored, security))
					lastHop, result := addWriterWith(t.Context(), lan, lines, time.Second, func(simulated zyre.Network, cfg *zyre.Config) {
						cfg.Security = security
						if !isRelayed {
							cfg.Network = meshtest.Blind(simulated)
						}
					})
					if isRelayed {
						sink.Isolate(true)
						lastHop.Isolate(true)
						lastHop = lan.Host("relay", func(ctx context.Context, _ string) error {
							node, err := zyre.Start(ctx, zyre.Config{Relay: true, Discard: true, Security: security})
							if err == nil {
								<-ctx.Done()
								_ = node.Close(ctx) // it has sent nothing
							}
							return err
						})
					}
					time.Sleep(4900 * time.Millisecond)
					test(t, lan, lastHop, sink, stored, result)
				})
			})
		}
	}
}

func TestFlushFailsIfOnlyASocketHasTheLines(t *testing.T) {
	withoutAcknowledgments(t, 1, func(t *testing.T, lan *zyretest.LAN, lastHop, sink *zyretest.Host, _ *slowSink, result <-chan flushResult) {
		lan.Cut(lastHop, sink)
		if got := <-result; got.err == nil {
			t.Errorf("got %+v, want an error", got)
		}
	})
}

func TestAnEarlierConfirmationDoesNotCoverTheLastLine(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sink := lan.Host("collector", collectInto(new(slowSink), nil))
		flushed := make(chan error, 2)
		writer := lan.Host("writer", func(ctx context.Context, dir string) error {
			node, err := zyre.Start(ctx, zyre.Config{Discard: true, Network: meshtest.Blind(virtual.Owner(dir))})
			if err != nil {
				return err
			}
			defer node.Close(ctx)
			reporter := zrelog.Attach(node, zrelog.Options{Status: -1})
			defer reporter.Close()
			for _, line := range []string{"first", "last"} {
				time.Sleep(time.Second)
				reporter.Log(zrelog.Info, line, nil)
				flushed <- Flush(ctx, node, reporter, time.Now(), time.Second, io.Discard)
			}
			return nil
		})
		if err := <-flushed; err != nil {
			t.Fatalf("the first Flush: %v", err)
		}
		lan.Cut(writer, sink)
		if err := <-flushed; err == nil {
			t.Error("Flush has confirmed a line that was written during a network partition")
		}
	})
}

func TestFlushWaitsForTheCollectorOnASlowLink(t *testing.T) {
	const lines = 250 // more than a minute's worth, which fit into the socket
	withoutAcknowledgments(t, lines, func(t *testing.T, lan *zyretest.LAN, lastHop, sink *zyretest.Host, stored *slowSink, result <-chan flushResult) {
		lan.SetLink(lastHop, sink, zyretest.Link{Rate: 3000})
		got := <-result
		lastHop.PowerOff()
		time.Sleep(5 * time.Second)
		if got.err != nil || stored.lines.Load() != lines {
			t.Errorf("got %+v, and %d of %d lines were stored", got, stored.lines.Load(), lines)
		}
	})
}

func TestFlushConfirmsManyLinesQuickly(t *testing.T) {
	withoutAcknowledgments(t, 2000, func(t *testing.T, _ *zyretest.LAN, _, _ *zyretest.Host, _ *slowSink, result <-chan flushResult) {
		if got := <-result; got.err != nil || got.took > time.Second {
			t.Errorf("got %+v, want success within a second", got)
		}
	})
}

// runWaveringCollector reads no records, and sends PONGs whose cursor goes back and forth.
func runWaveringCollector(ctx context.Context, dir string) error {
	l, err := virtual.Owner(dir).Listen("tcp", ":7000")
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { l.Close() })()
	node, err := zyre.Start(ctx, zyre.Config{Discard: true, Headers: map[string]string{zrelog.Header: "tcp://0.0.0.0:7000"}})
	if err != nil {
		return err
	}
	defer node.Close(ctx)
	nc, err := l.Accept()
	if err != nil {
		return err
	}
	conn, err := link.Open(nc, true, link.Config{Socket: link.Sub, Accept: []link.SocketType{link.Pub}})
	if err != nil {
		return err
	}
	defer conn.Close()
	nc.Write([]byte("\x00\x04\x01\xaa\xa2\x02")) // subscribes to RECORDs
	for i := 0; ctx.Err() == nil; i++ {
		nc.Write(binary.BigEndian.AppendUint64([]byte("\x04\x0d\x04PONG"), uint64(i%2)))
		time.Sleep(time.Second)
	}
	return nil
}

func TestRepeatedPongsAreNotProgress(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		lan.Host("collector", runWaveringCollector)
		_, result := addWriterWith(t.Context(), lan, 1, time.Second, func(simulated zyre.Network, cfg *zyre.Config) {
			cfg.Network = meshtest.Blind(simulated)
		})
		select {
		case got := <-result:
			if got.err == nil || !strings.Contains(got.err.Error(), "accepted no records for 1m") {
				t.Errorf("got %+v, want a timeout after a minute", got)
			}
		case <-time.After(3 * busyTimeout):
			t.Error("Flush is still waiting")
		}
	})
}

func TestClosingTheReporterWaitsForTheCollector(t *testing.T) {
	const lines = 100
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		stored := new(slowSink)
		sink := lan.Host("collector", collectInto(stored, nil))
		closed := make(chan struct{})
		writer := lan.Host("writer", func(ctx context.Context, dir string) error {
			node, err := zyre.Start(ctx, zyre.Config{Discard: true, Network: meshtest.Blind(virtual.Owner(dir))})
			if err != nil {
				return err
			}
			defer node.Close(ctx)
			reporter := zrelog.Attach(node, zrelog.Options{Status: -1})
			time.Sleep(5 * time.Second)
			for range lines {
				reporter.Log(zrelog.Info, strings.Repeat("x", 1000), nil)
			}
			reporter.Close()
			close(closed)
			<-ctx.Done()
			return nil
		})
		lan.SetLink(writer, sink, zyretest.Link{Rate: 10_000})
		<-closed
		writer.PowerOff()
		time.Sleep(5 * time.Second)
		if got := stored.lines.Load(); got != lines {
			t.Errorf("%d of %d lines were stored", got, lines)
		}
	})
}

func collectInto(sink collector.Sink, security *zyre.Security) func(context.Context, string) error {
	return func(ctx context.Context, _ string) error {
		c, err := collector.Start(ctx, collector.Config{Sink: sink, Node: zyre.Config{Security: security}})
		if err == nil {
			<-ctx.Done()
			_ = c.Close(ctx) // the writer may be unreachable
		}
		return err
	}
}
