package zyre_test

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestABarrierWaitsForShoutsInFlightButNotForADeadPeer(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		start := func(name string, groups ...string) (node *zyre.Node, host *zyretest.Host) {
			host = lan.Host(name, func(ctx context.Context, _ string) error {
				node = check.Must(zyre.Start(ctx, zyre.Config{Groups: groups, Discard: true}))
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
			check.Must(0, sender.Shout(t.Context(), "G", make([]byte, 1000)))
		}
		began := time.Now()
		check.Must(0, receiver.Leave("G"))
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

func TestABarrierEndsAlthoughAPeerKeepsSendingAndNeverAnswers(t *testing.T) {
	for name, c := range map[string]struct{ perEvent, limit time.Duration }{
		"sometimes behind": {300 * time.Millisecond, time.Minute},
		"always behind":    {2 * time.Second, 6 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				startDeafShouter(lan, "G")
				var receiver *zyre.Node
				lan.Host("receiver", func(ctx context.Context, _ string) error {
					receiver = check.Must(zyre.Start(ctx, zyre.Config{Groups: []string{"G"}}))
					for range receiver.Events(ctx) {
						time.Sleep(c.perEvent)
					}
					_ = receiver.Close(ctx) // Its peer reads nothing.
					return nil
				})
				time.Sleep(3 * time.Second)
				for range 100 { // The PING gets stuck behind these.
					check.Must(0, receiver.Whisper(t.Context(), receiver.Peers()[0].ID, make([]byte, 2000)))
					time.Sleep(10 * time.Millisecond)
				}
				ctx, cancel := context.WithTimeout(t.Context(), c.limit)
				defer cancel()
				began := time.Now()
				if err := hooks.Of(receiver).Barrier(ctx, ""); err != nil {
					t.Errorf("the barrier is still waiting after %v", c.limit)
				}
				if took := time.Since(began); took < 30*time.Second {
					t.Errorf("the barrier gave up after only %v", took)
				}
			})
		})
	}
}

// startDeafShouter starts a node that never receives, and sends two shouts every second.
func startDeafShouter(lan *zyretest.LAN, group string) {
	lan.Host("deaf", func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{Limits: zyre.Limits{EventMsgs: 1}}))
		for node.Shout(ctx, group, []byte("one")) == nil && node.Shout(ctx, group, []byte("two")) == nil && ctx.Err() == nil {
			time.Sleep(time.Second)
		}
		_ = node.Close(ctx) // Its context has ended.
		return nil
	})
}
