package zyretest_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// Two programs connect once a network partition has healed. An example has no testing.T, so copy
// the function into a test to run it.
func ExampleSimulate() {
	_ = func(t *testing.T) {
		var met atomic.Int32
		program := func(ctx context.Context, _ string) error {
			node, err := zyre.Start(ctx, zyre.Config{Discard: true})
			if err != nil {
				return err
			}
			defer node.Close(context.Background())
			if err := node.WaitFor(ctx, func() bool { return len(node.Peers()) == 1 }); err != nil {
				return err
			}
			met.Add(1)
			<-ctx.Done()
			return nil
		}
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			lan.Partition(lan.Host("ann", program))
			lan.Host("bob", program)
			time.Sleep(time.Hour) // This takes no real time.
			if met.Load() > 0 {
				t.Error("the nodes have met across a partition")
			}
			lan.Heal()
			zyretest.Wait(t, func() bool { return met.Load() == 2 }, "the nodes have not met")
		})
	}
}
