package lookup

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestTheMostDistantPeerCounts(t *testing.T) {
	zyretest.Simulate(t, 2, func(t *testing.T, lan *zyretest.LAN) {
		var node *zyre.Node
		run := func(ctx context.Context, _ string) error {
			n, err := zyre.Start(ctx, zyre.Config{Discard: true})
			if err != nil {
				return err
			}
			if node == nil {
				node = n
			}
			<-ctx.Done()
			_ = n.Close(ctx)
			return nil
		}
		self := lan.Host("self", run)
		if got := ConnectTime(node); got != 0 || hooks.Of(node).IsConnecting() {
			t.Errorf("without peers: ConnectTime is %v, IsConnecting %v", got, hooks.Of(node).IsConnecting())
		}
		for _, c := range []struct {
			peer                 string
			rtt, longest, result time.Duration
		}{
			{"far", time.Second, time.Second, 8 * time.Second},
			{"near", 100 * time.Millisecond, time.Second, 8 * time.Second},
			{"nearer", 0, time.Second, 8 * time.Second},
			{"late", 3 * time.Second, 3 * time.Second, 16 * time.Second},
		} {
			peer := lan.Host(c.peer, run)
			peer.Stop() // so that it connects over the slow link
			lan.SetLink(self, peer, zyretest.Link{Delay: c.rtt / 2})
			lan.SetLink(peer, self, zyretest.Link{Delay: c.rtt / 2})
			peer.Start()
			time.Sleep(time.Minute)
			longest := hooks.Of(node).LongestRTT().Round(100 * time.Millisecond)
			result := ConnectTime(node).Round(time.Second)
			if longest != c.longest || result != c.result {
				t.Errorf("with %s: got %v and %v, want %v and %v", c.peer, longest, result, c.longest, c.result)
			}
		}
	})
}
