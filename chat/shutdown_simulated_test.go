package chat

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestShutdownYieldsAndStoresEveryAcknowledgedMessage(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var confirmed meshtest.Confirmed
		sender := lan.Host("sender", func(ctx context.Context, _ string) error {
			node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
			defer node.Close(ctx)
			confirmed.Shout(ctx, node, "TEA", 50*time.Millisecond)
			return nil
		})
		ann := addUser(t, lan, "ann")
		// Closing the node waits for this peer, and meanwhile the node acknowledges the sender's shouts.
		bob := addUser(t, lan, "bob", withoutDir, func(cfg *zyre.Config, _ *Options) { cfg.Groups = nil })
		lan.SetLink(bob.Host, ann.Host, zyretest.Link{Delay: 200 * time.Millisecond})
		zyretest.Wait(t, func() bool { return len(ann.chat().Node().Peers()) == 2 }, "the peers do not connect")
		zyretest.Wait(t, func() bool { return confirmed.Count() > 0 }, "nothing is acknowledged")
		chat := ann.chat()
		if err := chat.Node().Whisper(t.Context(), bob.chat().Node().ID(), []byte("bye")); err != nil {
			t.Fatal(err)
		}
		ann.Stop()
		time.Sleep(time.Second)
		sender.Stop()

		var yielded, stored []string
		for ev := range chat.Events(t.Context()) {
			yielded = append(yielded, ev.Message.Text)
		}
		ann.Start()
		for _, m := range ann.room().History("", -1) {
			stored = append(stored, m.Text)
		}
		check.Equal(t, "acknowledged messages without an event", len(confirmed.Missing(yielded)), 0)
		check.Equal(t, "acknowledged messages that are not stored", len(confirmed.Missing(stored)), 0)
	})
}
