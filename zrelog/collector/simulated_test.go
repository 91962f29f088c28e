package collector_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var longLine = strings.Repeat("x", 1000)

// A lineCounter is a sink that counts the records with longLine.
type lineCounter struct{ atomic.Int64 }

func (c *lineCounter) Append(_ context.Context, records []zrelog.Record) error {
	for i := range records {
		if records[i].Text == longLine {
			c.Add(1)
		}
	}
	return nil
}

func TestLastLinesCrossSlowLinks(t *testing.T) {
	const lines = 700
	for name, quality := range map[string]zyretest.Link{
		"64kbit": {Rate: 8000},
		"rtt1s":  {Delay: 500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				var stored lineCounter
				sink := lan.Host("collector", func(ctx context.Context, _ string) error {
					c, err := collector.Start(ctx, collector.Config{Sink: &stored})
					if err != nil {
						return err
					}
					<-ctx.Done()
					return c.Close(ctx)
				})
				program := lan.Host("program", func(ctx context.Context, _ string) error {
					time.Sleep(5 * time.Second) // the link is slow by then
					node, err := zyre.Start(ctx, zyre.Config{Discard: true})
					if err != nil {
						return err
					}
					defer node.Close(ctx)
					reporter := zrelog.Attach(node, zrelog.Options{})
					defer reporter.Close()
					for range lines {
						reporter.Log(zrelog.Info, longLine, nil)
					}
					return nil
				})
				lan.SetLink(sink, program, quality)
				lan.SetLink(program, sink, quality)
				time.Sleep(3 * time.Minute)
				if got := stored.Load(); got != lines {
					t.Errorf("%d of %d lines have arrived", got, lines)
				}
			})
		})
	}
}
