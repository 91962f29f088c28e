package collector_test

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestACollectorBehindAFirewallReceivesRecords(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var stored lineCounter
		lan.Host("collector", func(ctx context.Context, _ string) error {
			c, err := collector.Start(ctx, collector.Config{Sink: &stored})
			if err != nil {
				return err
			}
			<-ctx.Done()
			return c.Close(ctx)
		}).BlockIncoming(true)
		lan.Host("program", func(ctx context.Context, _ string) error {
			node, err := zyre.Start(ctx, zyre.Config{Discard: true})
			if err != nil {
				return err
			}
			defer node.Close(ctx)
			reporter := zrelog.Attach(node, zrelog.Options{})
			defer reporter.Close()
			reporter.Log(zrelog.Info, longLine, nil)
			<-ctx.Done()
			return nil
		})
		time.Sleep(5 * time.Second)
		if got := stored.Load(); got != 1 {
			t.Errorf("%d records have arrived, want 1", got)
		}
	})
}
