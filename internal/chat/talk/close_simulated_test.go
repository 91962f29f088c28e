package talk

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The host takes no events, so most of the messages are still in the node's queue when Close begins.
func TestCloseHandlesTheBacklogOfItsNode(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const shouts = 3 * maxQueued
		handled := 0
		ann := lan.Host("ann", func(ctx context.Context, _ string) error {
			c := check.Must(Start(ctx, zyre.Config{Name: "ann", Groups: []string{FirstRoom}}, Options{}))
			<-ctx.Done()
			if c.node.Stats().Events == 0 {
				t.Error("the node has no backlog")
			}
			err := c.Close(context.Background())
			for _, ev := range c.Events().Take() {
				if ev.Message.Text != "" {
					handled++
				}
			}
			return err
		})
		acknowledged := make(chan error, 1)
		lan.Host("sender", func(ctx context.Context, _ string) error {
			node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
			time.Sleep(3 * time.Second)
			for i := range shouts {
				check.Must(0, node.Shout(ctx, FirstRoom, []byte(strconv.Itoa(i))))
			}
			acknowledged <- node.Close(ctx)
			return nil
		})
		if err := <-acknowledged; err != nil {
			t.Fatalf("the shouts were not acknowledged: %v", err)
		}
		ann.Stop()
		check.Equal(t, "messages that were handled when Close returned", handled, shouts)
	})
}
