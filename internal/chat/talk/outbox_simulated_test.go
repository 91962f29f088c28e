//go:build long

package talk

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/outbox"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAwaitOutboxKeepsAScriptBelowTheLimit(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", func(d *desk) { d.stateless = true })
		bob := addDesk(t, lan, "bob", func(d *desk) { d.stateless = true })
		lan.SetLink(ann.Host, bob.Host, zyretest.Link{Delay: 10 * time.Millisecond})
		to := bob.seat().Self()
		for range outbox.MaxWaiting + 1 {
			ann.current().AwaitOutbox(t.Context())
			ann.must(ann.seat().Whisper(t.Context(), to, "text"))
		}
		check.Equal(t, "undelivered", ann.current().AwaitWhispers(t.Context()), 0)
	})
}
