package zyre_test

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestABarrierWaitsForShoutsInFlightButNotForADeadPeer(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		start := func(name string, groups ...string) (node *zyre.Node, host *zyretest.Host) {
			host = lan.Host(name, func(ctx context.Context, _ string) error {
				node = meshtest.Must(zyre.Start(ctx, zyre.Config{Groups: groups, Discard: true}))
				<-ctx.Done()
				_ = node.Close(ctx) // One peer is dead.
				return nil
			})
			time.Sleep(time.Second)
			return node, host
		}
		receiver, near := start("receiver", "G")
		sender, far := start("sender")
		_, dead := start("dead")
		lan.SetLink(far, near, zyretest.Link{Rate: 10_000})
		dead.PowerOff()
		const shouts = 50 // five seconds of data
		for range shouts {
			meshtest.Must(0, sender.Shout(t.Context(), "G", make([]byte, 1000)))
		}
		began := time.Now()
		meshtest.Must(0, receiver.Leave("G"))
		if err := hooks.Of(receiver).Barrier(t.Context(), ""); err != nil {
			t.Fatal(err)
		}
		if got := receiver.Stats().Discarded; got != shouts {
			t.Errorf("%d of %d shouts have arrived", got, shouts)
		}
		if took := time.Since(began); took > 7*time.Second {
			t.Errorf("the barrier took %v", took)
		}
	})
}
