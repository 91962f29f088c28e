package meshcmd

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestListenFailsIfItsSlowOutputHasCutOffASender(t *testing.T) {
	for name, c := range map[string]struct {
		blocked time.Duration
		count   int
		fails   bool
	}{
		"blocked briefly": {blocked: 3 * time.Second},
		"blocked":         {blocked: time.Minute, fails: true},
		"after --count":   {blocked: time.Minute, count: 5},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				const messages = 500
				stdout := &hookedOutput{onFirst: func() { time.Sleep(c.blocked) }}
				result := make(chan error, 1)
				lan.Host("listener", func(ctx context.Context, _ string) error {
					node := check.Must(zyre.Start(ctx, zyre.Config{Groups: []string{"G"}, Limits: zyre.Limits{EventMsgs: 10}}))
					until := listenEnd{time: 2 * time.Minute, count: c.count, react: new(reaction), shutdown: new(lifecycle.Shutdown)}
					check.NoError(t, until.listen(until.shutdown.Begin(ctx), node, console.NewPrinter(stdout, true)))
					result <- until.shutdown.Finish(func() error { return lifecycle.Quit(node) })
					return nil
				})
				lan.Host("sender", func(ctx context.Context, _ string) error {
					node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
					time.Sleep(time.Second)
					for range messages {
						check.NoError(t, node.Shout(ctx, "G", make([]byte, 4000)))
					}
					_ = node.Close(ctx) // It fails if the listener stays blocked.
					return nil
				})
				err := <-result
				printed := strings.Count(stdout.String(), `"SHOUT"`)
				if (err != nil) != c.fails || c.count == 0 && (printed < messages) != c.fails {
					t.Errorf("printed %d of %d messages: %v", printed, messages, err)
				}
			})
		})
	}
}
