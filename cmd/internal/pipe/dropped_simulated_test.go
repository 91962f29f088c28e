//go:build long

package pipe

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestASlowSubscriberIsToldWhatWasDropped(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := startClient(t, lan, "ann", zyre.Config{})
		defer ann.end()
		bob := startClient(t, lan, "bob", zyre.Config{})
		defer bob.end()
		bob.ask("subscribe", `"filter":"t"`, `"result":{}`)
		ann.ask("publish", `"topic":"t","wait":60`, `"result":{}`)
		for range 100 { // more than the output buffer and the 64 MiB of the subscription
			if err := ann.node.Publish(t.Context(), "t", []byte(strings.Repeat("x", 1<<20))); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Minute)
		bob.want(`"method":"message"`, `"dropped":`)
	})
}
