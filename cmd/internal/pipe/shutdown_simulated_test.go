package pipe

import (
	"context"
	"io"
	"regexp"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestTheClientGetsWhatArrivesWhileTheNodeCloses(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := startClient(t, lan, "ann", zyre.Config{Groups: []string{"G"}})
		defer ann.end()
		bob := startClient(t, lan, "bob", zyre.Config{})
		defer bob.end()
		var confirmed meshtest.Confirmed
		lan.Host("sender", func(ctx context.Context, _ string) error {
			node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
			defer node.Close(ctx)
			confirmed.Shout(ctx, node, "G", 100*time.Millisecond)
			return nil
		})
		time.Sleep(time.Second)
		// Closing the node waits for bob's acknowledgment.
		lan.SetLink(bob.host, ann.host, zyretest.Link{Delay: time.Second})
		before := confirmed.Count()
		ann.send(`"method":"whisper","params":{"peer":"bob","text":"bye"}`)
		ann.in.Close()
		output := make(chan []byte)
		go func() {
			text, _ := io.ReadAll(ann.lines) // It ends when out is closed.
			output <- text
		}()
		if err := <-ann.ended; err != nil {
			t.Errorf("the session has failed: %v", err)
		}
		ann.out.Close()
		delivered := regexp.MustCompile(`item\d+x`).FindAllString(string(<-output), -1)
		if confirmed.Count() == before {
			t.Error("nothing was acknowledged during the shutdown")
		}
		if missing := confirmed.Missing(delivered); len(missing) > 0 {
			t.Errorf("%d of %d acknowledged shouts are missing", len(missing), confirmed.Count())
		}
	})
}
